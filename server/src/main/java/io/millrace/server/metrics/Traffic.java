package io.millrace.server.metrics;

import java.util.concurrent.atomic.LongAdder;

/** What clients have produced and consumed, in a topic or on a broker. Any thread. */
public record Traffic(LongAdder producedBytes, LongAdder producedRecords, LongAdder consumedBytes) {
  public Traffic() {
    this(new LongAdder(), new LongAdder(), new LongAdder());
  }
}
