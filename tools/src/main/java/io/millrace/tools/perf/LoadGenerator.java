package io.millrace.tools.perf;

import io.millrace.client.MillraceException;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Sends values of random letters on a schedule. One thread at a time. */
final class LoadGenerator implements AutoCloseable {

  /** Values are slices of this many letters, so that a batch does not compress to nothing. */
  private static final int POOL_BYTES = 8 << 20;

  private static final Duration FAR_BEHIND = Duration.ofSeconds(5);

  private final PerfRun run;
  private final String topic;
  private final int recordBytes;
  private final byte[] pool;
  private final Producer<byte[], byte[]> producer;
  private volatile @Nullable MillraceException failure;

  LoadGenerator(PerfRun run, String topic, int recordBytes) {
    this.run = run;
    this.topic = topic;
    this.recordBytes = recordBytes;
    this.pool = new byte[POOL_BYTES + recordBytes];
    SplittableRandom random = new SplittableRandom();
    for (int i = 0; i < pool.length; i++) {
      pool[i] = (byte) random.nextInt('A', 'Z' + 1);
    }
    this.producer = run.producer();
  }

  /** Sends records, and measures the time until each is acknowledged. */
  Measurement measure(Schedule schedule) {
    try (Meter meter = new Meter("sent", run::note)) {
      send(schedule, (value, due) -> {}, due -> meter.time(recordBytes, due));
      return meter.finish();
    }
  }

  /**
   * Returns the number of records once all are acknowledged. The first failure ends the run.
   *
   * @param stamp may change a value before it is sent; gets the {@link System#nanoTime} at which it
   *     was due
   * @param acknowledged gets that time too, on the producer's thread
   */
  long send(Schedule schedule, ObjLongConsumer<byte[]> stamp, LongConsumer acknowledged) {
    long start = System.nanoTime();
    long sent = 0;
    boolean isBehind = false;
    while (failure == null && !run.isStopped()) {
      long elapsed = System.nanoTime() - start;
      long due = schedule.dueNanos(sent, elapsed);
      if (!schedule.includes(sent, due)) {
        break;
      }
      if (due > elapsed) {
        LockSupport.parkNanos(due - elapsed);
        continue;
      }
      if (!isBehind && elapsed - due > FAR_BEHIND.toNanos()) {
        isBehind = true;
        run.note(
            "Sending is far behind --rate, so the run will take longer. Ctrl-C ends it with the results so far.");
      }
      int from = (int) (sent++ * recordBytes % POOL_BYTES);
      byte[] value = Arrays.copyOfRange(pool, from, from + recordBytes);
      stamp.accept(value, start + due);
      producer.send(
          ProducerRecord.of(topic, value),
          (metadata, refusal) -> {
            if (refusal == null) {
              acknowledged.accept(start + due);
            } else if (failure == null) {
              failure = refusal;
            }
          });
    }
    if (failure == null) {
      producer.flush();
    }
    if (failure != null) {
      throw failure;
    }
    return sent;
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
