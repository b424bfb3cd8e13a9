package io.millrace.console.api;

import io.millrace.console.http.HttpException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Limits the requests that hold whole records, because they share the heap with the broker. */
final class RecordReaders {
  private static final int MAX_AT_ONCE = 2;
  private static final int WAIT_SECONDS = 5;

  /** Static, because all nodes in a process have one heap. */
  private static final Semaphore TURNS = new Semaphore(MAX_AT_ONCE, true);

  private RecordReaders() {}

  static <T> T inTurn(Supplier<T> read) throws InterruptedException {
    if (!TURNS.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
      throw new HttpException(
          503, "this node reads records for " + MAX_AT_ONCE + " requests at a time; try again");
    }
    try {
      return read.get();
    } finally {
      TURNS.release();
    }
  }
}
