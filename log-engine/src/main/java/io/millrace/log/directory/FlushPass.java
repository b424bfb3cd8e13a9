package io.millrace.log.directory;

import io.millrace.concurrent.EventLoop;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.LogStorage;
import io.millrace.log.storage.TooManyOpenFilesException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes that succeed or fail together. Each of several loops runs a share of them, and the last
 * to finish reports the result. Only {@code left} and {@code broken} are shared.
 */
final class FlushPass {

  private static final Logger LOG = LoggerFactory.getLogger(FlushPass.class);

  /** Called on a loop of the pass, which is the argument. */
  interface Listener {
    /** A flush has failed. Each share can report that once. */
    void failed(EventLoop loop, IOException cause);

    /** The pass no longer uses the disk. */
    void ended(EventLoop loop, boolean succeeded);
  }

  /** A loop, and the timer of the flushes that it runs for this pass. */
  record Share(EventLoop loop, DiskTimer.Flushes timer) {}

  private final LogStorage storage;
  private final List<DiskWork> flushes;
  private final boolean syncsRoot;
  private final List<Share> shares;
  private final Listener listener;
  private final AtomicInteger left;
  private volatile boolean broken;

  /**
   * @param syncsRoot whether to sync the root directory at the end, for the names of new logs
   * @param bytes how much data the disk has to write meanwhile
   */
  FlushPass(
      LogStorage storage,
      List<DiskWork> flushes,
      boolean syncsRoot,
      long bytes,
      List<Share> available,
      Listener listener) {
    this.storage = storage;
    this.flushes = flushes;
    this.syncsRoot = syncsRoot;
    this.shares = available.subList(0, Math.min(available.size(), flushes.size()));
    this.listener = listener;
    this.left = new AtomicInteger(shares.size());
    for (Share share : shares) {
      share.timer.begin(bytes);
    }
  }

  /** Hands each share to its loop. */
  void start() {
    for (int i = 0; i < shares.size(); i++) {
      int first = i;
      Share share = shares.get(i);
      share.loop.execute(() -> run(share, first));
    }
  }

  /** Runs the only share. Call it on that share's loop. */
  void runHere() {
    assert shares.size() == 1 : shares.size() + " shares";
    run(shares.get(0), 0);
  }

  /**
   * @param next the first flush of the share that is not done yet
   */
  private void run(Share share, int next) {
    int flush = next;
    boolean ended = true;
    try {
      for (; flush < flushes.size(); flush += shares.size()) {
        flushes.get(flush).run();
        share.timer.flushed();
      }
    } catch (TooManyOpenFilesException e) {
      LOG.warn("{}; trying to flush again", e.getMessage());
      int again = flush;
      ended = false;
      share.loop.schedule(() -> run(share, again), TooManyOpenFilesException.RETRY_NANOS);
    } catch (IOException e) {
      fail(share, e);
    } catch (RuntimeException | Error e) {
      // If the pass never ended, no record would be acknowledged any more.
      fail(share, unexpected(e));
      throw e;
    } finally {
      // Stop the timer before a retry too, because waiting for a descriptor is not disk latency.
      share.timer.end();
      if (ended && left.decrementAndGet() == 0) {
        end(share);
      }
    }
  }

  private void end(Share last) {
    if (syncsRoot && !broken) {
      last.timer.begin(0);
      try {
        storage.syncDirectory("");
      } catch (TooManyOpenFilesException e) {
        last.loop.schedule(() -> end(last), TooManyOpenFilesException.RETRY_NANOS);
        return;
      } catch (IOException e) {
        fail(last, e);
      } catch (RuntimeException e) {
        fail(last, unexpected(e));
      } finally {
        last.timer.end();
      }
    }
    listener.ended(last.loop, !broken);
  }

  private void fail(Share share, IOException cause) {
    broken = true;
    listener.failed(share.loop, cause);
  }

  private IOException unexpected(Throwable cause) {
    return new IOException("flush of " + storage.describe() + " failed: " + cause, cause);
  }
}
