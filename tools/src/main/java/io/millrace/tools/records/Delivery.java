package io.millrace.tools.records;

import io.millrace.client.MillraceException;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.io.PrintWriter;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of one input, and knows where to continue if that stops halfway. Thread-safe.
 */
final class Delivery {

  /** The producer's buffer counts bytes, but tiny records cost mostly their futures. */
  private static final int MOST_PENDING = 100_000;

  /** After any other error, the following records would fail too. */
  private static final Set<ErrorCode> OF_ONE_RECORD =
      Set.of(
          ErrorCode.MESSAGE_TOO_LARGE,
          ErrorCode.RECORD_LIST_TOO_LARGE,
          ErrorCode.INVALID_RECORD,
          ErrorCode.INVALID_TIMESTAMP,
          ErrorCode.CORRUPT_MESSAGE);

  private final Producer<byte[], byte[]> producer;
  private final PrintWriter err;
  private final Runnable onFirstAcknowledgement;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong firstFailedLine = new AtomicLong(Long.MAX_VALUE);
  private volatile boolean isUnreachable;
  private volatile boolean isStopped;
  private long sent;
  private long lastLine;

  Delivery(Producer<byte[], byte[]> producer, PrintWriter err, Runnable onFirstAcknowledgement) {
    this.producer = producer;
    this.err = err;
    this.onFirstAcknowledgement = onFirstAcknowledgement;
  }

  /** Returns false, and sends nothing, once the delivery has stopped. */
  synchronized boolean send(ProducerRecord<byte[], byte[]> record, long line) {
    if (sent - acknowledged.get() - failed.get() >= MOST_PENDING) {
      producer.flush();
    }
    if (isStopped) {
      return false;
    }
    sent++;
    lastLine = line;
    producer.send(record, (metadata, failure) -> count(line, failure));
    return true;
  }

  /** Takes no lock, because a sender may hold it while it waits for the producer's thread. */
  private void count(long line, @Nullable MillraceException failure) {
    if (failure == null) {
      if (acknowledged.incrementAndGet() == 1) {
        onFirstAcknowledgement.run();
      }
      return;
    }
    boolean isNews = true;
    if (!OF_ONE_RECORD.contains(failure.error())) {
      isNews = firstFailedLine.getAndAccumulate(line, Math::min) == Long.MAX_VALUE;
      isStopped = true;
    }
    if (failure.error() == ErrorCode.NETWORK_EXCEPTION) {
      isUnreachable = true;
    }
    failed.incrementAndGet();
    if (isNews) {
      err.println("millrace: line " + line + ": " + failure.getMessage());
    }
  }

  long acknowledged() {
    return acknowledged.get();
  }

  /** After Ctrl-C or SIGTERM: delivers the records that were sent, and says how far it got. */
  void interrupt() {
    isStopped = true;
    synchronized (this) {
      producer.flush();
      err.println(
          "Interrupted after "
              + acknowledged
              + " acknowledged and "
              + failed
              + " failed records."
              + (sent == 0 ? "" : " " + howToContinue(lastLine + 1)));
    }
  }

  /** Waits for all answers, and describes the state of a load that cannot go past a line. */
  synchronized String stoppedAt(long line) {
    producer.flush();
    return acknowledged
        + (acknowledged.get() == 1 ? " record was" : " records were")
        + " acknowledged before this line."
        + (sent == 0 ? "" : " " + howToContinue(line));
  }

  /**
   * Waits for all answers.
   *
   * @throws CommandFailure if a record has failed
   */
  synchronized void finish() {
    producer.flush();
    if (failed.get() > 0) {
      throw new CommandFailure(
          isUnreachable ? ExitCode.UNREACHABLE : ExitCode.FAILED,
          failed + " of " + sent + " records were not acknowledged",
          acknowledged
              + " were acknowledged. "
              + (isStopped
                  ? howToContinue(lastLine + 1)
                  : "Correct the refused lines, and send only those again."));
    }
  }

  private String howToContinue(long nextLine) {
    return "To continue, run the command again with --from-line "
        + Math.min(nextLine, firstFailedLine.get())
        + (firstFailedLine.get() > nextLine
            ? ""
            : " (some records from there on may then be stored twice)");
  }
}
