package io.millrace.tools.records;

import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the user of a waiting command when the cluster stops answering, and when it answers again.
 * Without it, an outage looks like a topic without new records.
 */
final class OutageNotice {

  /** The interval between probes, and the timeout of each. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Supplier<CompletableFuture<?>> question;
  private final PrintWriter err;
  private final LongSupplier nanoTime;
  private long askedNanos;
  private @Nullable CompletableFuture<?> answer;
  private boolean told;

  /**
   * @param question sends a probe that a healthy cluster answers quickly
   */
  OutageNotice(Supplier<CompletableFuture<?>> question, PrintWriter err, LongSupplier nanoTime) {
    this.question = question;
    this.err = err;
    this.nanoTime = nanoTime;
    this.askedNanos = nanoTime.getAsLong();
  }

  /** To be called while no records arrive. */
  void idle() {
    long waited = nanoTime.getAsLong() - askedNanos;
    if (answer == null) {
      if (waited >= PATIENCE_NANOS) {
        answer = question.get();
        askedNanos = nanoTime.getAsLong();
      }
    } else if (answer.isDone()) {
      String failure = failure(answer);
      answer = null;
      if (failure == null) {
        answered();
      } else {
        outage(failure);
      }
    } else if (waited >= PATIENCE_NANOS) {
      outage("no answer from the cluster");
    }
  }

  /** To be called when records arrive. */
  void answered() {
    if (told) {
      told = false;
      err.println("millrace: the cluster is responding again");
    }
  }

  private void outage(String reason) {
    if (!told) {
      told = true;
      err.println("millrace: " + reason + "; still trying, Ctrl-C stops");
    }
  }

  private static @Nullable String failure(CompletableFuture<?> done) {
    try {
      done.join();
      return null;
    } catch (CompletionException e) {
      return String.valueOf(e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
    }
  }
}
