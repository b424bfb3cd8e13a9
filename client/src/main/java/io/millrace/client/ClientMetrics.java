package io.millrace.client;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The live measurements of one client. Thread-safe, and still readable after the client is closed.
 * Rates and latencies cover the last 30 to 60 seconds. A metric that is not {@link #available} is
 * zero.
 *
 * @see io.millrace.client.micrometer.MicrometerMetrics
 */
public interface ClientMetrics {

  /** The durations of recent operations; zero if there were none. */
  record Latency(Duration mean, Duration max) {}

  String clientId();

  /** The metrics that this kind of client has. */
  Set<Metric> available();

  /** The total of a counter, the value of a gauge, or the number of a timer's operations. */
  long value(Metric metric);

  /** The recent increase per second of a counter or a timer. */
  double rate(Metric metric);

  Latency latency(Metric timer);

  /**
   * Reports each duration of a timer from now on, for example to a histogram. The listener runs on
   * the client's threads and must not block.
   */
  void addListener(Metric timer, java.util.function.Consumer<Duration> listener);

  /**
   * How far a consumer's positions are behind the ends of its partitions, for its isolation level.
   * An end is that of the last fetch, so it stands still while the partition is paused or its
   * buffer is full. Partitions that were not fetched yet are left out.
   */
  Map<TopicPartition, Long> lag();
}
