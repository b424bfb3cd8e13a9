package io.millrace.log.directory;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.DeferredWakeUps;
import io.millrace.concurrent.EventLoop;
import io.millrace.concurrent.IndependentTasks;
import io.millrace.log.DiskDelay;
import io.millrace.log.JournalConfig;
import io.millrace.log.LogDirectory;
import io.millrace.log.journal.Journal;
import io.millrace.log.partition.FlushUnit;
import io.millrace.log.partition.SegmentedLog;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.LogStorage;
import io.millrace.log.storage.TooManyOpenFilesException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group flush of a directory. At most one pass is under way; what is written meanwhile accumulates
 * for the next, so the slower the disk, the more each flush covers.
 *
 * <p>Small appends go to the {@link Journal}, which needs one flush for all of them. The files of
 * the other logs are flushed in parallel. If a pass needs only the journal and the disk is fast,
 * the append loop flushes it itself, which saves two wake-ups.
 *
 * <p>After a failed flush there is never another: the kernel may have dropped the pages and report
 * success the next time.
 */
@ConfinedTo("the append loop, except for the pass itself")
final class FlushStage {

  private static final Logger LOG = LoggerFactory.getLogger(FlushStage.class);

  private static final long RETRY_NANOS = 1_000_000;
  private static final int FLUSHES_IN_AVERAGE = 16;
  private static final long MAX_GATHER_NANOS = 250_000;

  private record Part(SegmentedLog log, FlushUnit unit) {}

  private final LogStorage storage;
  private final EventLoop appendLoop;
  private final List<EventLoop> flushLoops;
  private final Journal journal;
  private final long inlineFlushNanos;
  private final Clock clock;
  private final DiskTimer timer;
  private final Consumer<IOException> failure;
  private final Set<SegmentedLog> dirty = new LinkedHashSet<>();
  private final List<Runnable> waitingForIdle = new ArrayList<>();
  private boolean running;
  private int logsInLastPass;
  private long lastPassEndNanos;
  private volatile boolean passUnderWay;
  private volatile boolean stopped;

  /** A moving average. One pass at a time writes it. */
  private volatile long journalFlushNanos;

  FlushStage(
      LogDirectory directory,
      Journal journal,
      JournalConfig config,
      Clock clock,
      Consumer<IOException> failure) {
    List<EventLoop> loops = directory.flushLoops();
    this.storage = directory.storage();
    this.appendLoop = directory.appendLoop();
    // The first loop does slow work in the background.
    this.flushLoops = loops.size() == 1 ? loops : loops.subList(1, loops.size());
    this.journal = journal;
    this.inlineFlushNanos = config.inlineFlushNanos();
    this.clock = clock;
    this.timer = new DiskTimer(clock, appendLoop, flushLoops.size());
    this.failure = failure;
  }

  void add(SegmentedLog log) {
    dirty.add(log);
  }

  /** Starts a pass over all pending logs. If one is running, the next starts when it ends. */
  void start() {
    if (running || stopped) {
      return;
    }
    running = true;
    if (journalFlushNanos < inlineFlushNanos && !dirty.isEmpty()) {
      // After the queued tasks: they append more records, tell followers, and send answers.
      appendLoop.schedule(() -> beginPass(true), gatherNanos());
    } else {
      beginPass(false);
    }
  }

  /**
   * How long the next pass waits for more records. While several logs are written, passes are about
   * one flush apart. A single writer never waits, and neither does the first after a pause. A
   * network thread that has borrowed the loop does not wait, because it reads nothing meanwhile.
   */
  private long gatherNanos() {
    long since = clock.monotonicNanos() - lastPassEndNanos;
    return logsInLastPass < 2 || appendLoop.isBorrowed()
        ? 0
        : Math.max(0, Math.min(journalFlushNanos, MAX_GATHER_NANOS) - since);
  }

  private void beginPass(boolean diskIsFast) {
    if (stopped) {
      return;
    }
    List<Part> pass = new ArrayList<>(dirty.size());
    List<DiskWork> flushes = new ArrayList<>();
    for (SegmentedLog log : dirty) {
      if (log.waitsForFlush() && !log.isDeleted()) {
        boolean journaled = log.tryJournal();
        Part part = new Part(log, log.takeUnit());
        pass.add(part);
        if (!journaled) {
          flushes.add(() -> flush(part));
        }
      }
    }
    dirty.clear();
    if (pass.isEmpty()) {
      running = false;
      waitingForIdle.forEach(Runnable::run);
      waitingForIdle.clear();
      return;
    }
    passUnderWay = true;
    boolean inline = diskIsFast && flushes.isEmpty();
    if (flushes.size() < pass.size()) {
      flushes.add(this::commitJournal);
    }
    if (inline) {
      DeferredWakeUps.wakeNow();
      new Pass(pass, flushes, List.of(appendLoop)).run(0, 0);
    } else {
      deal(pass, flushes);
    }
  }

  /** Runs a task once everything added until then was flushed; never after a failure. */
  void whenIdle(Runnable task) {
    waitingForIdle.add(task);
    start();
  }

  /** Samples the disk's delay. Any thread, but only one at a time. */
  DiskDelay sampleDelay() {
    return timer.sample(storage.describe());
  }

  /** Prevents further passes. */
  void stop() {
    stopped = true;
  }

  /** Whether no flush loop is still running a pass. Any thread. */
  boolean isQuiet() {
    return !passUnderWay;
  }

  /** Distributes the flushes of a pass among the loops; the last to finish reports the result. */
  private void deal(List<Part> pass, List<DiskWork> flushes) {
    int shares = Math.min(flushLoops.size(), flushes.size());
    Pass shared = new Pass(pass, flushes, flushLoops.subList(0, shares));
    for (int share = 0; share < shares; share++) {
      int first = share;
      flushLoops.get(share).execute(() -> shared.run(first, first));
    }
  }

  /** One pass, on the given loops; only {@code left} and {@code broken} are shared. */
  private final class Pass {
    private final List<Part> parts;
    private final List<DiskWork> flushes;
    private final List<EventLoop> loops;
    private final AtomicInteger left;
    private volatile boolean broken;

    Pass(List<Part> parts, List<DiskWork> flushes, List<EventLoop> loops) {
      this.parts = parts;
      this.flushes = flushes;
      this.loops = loops;
      this.left = new AtomicInteger(loops.size());
      long bytes = 0;
      for (Part part : parts) {
        bytes += part.unit().appendedBytes();
      }
      timer.passBegins(loops.size(), bytes);
    }

    /**
     * Does a share of the flushes.
     *
     * @param next the first flush that is not done yet
     */
    void run(int share, int next) {
      int part = next;
      boolean ended = true;
      try {
        for (; part < flushes.size(); part += loops.size()) {
          flushes.get(part).run();
          timer.flushed(share);
        }
      } catch (TooManyOpenFilesException e) {
        LOG.warn("{}; trying to flush again", e.getMessage());
        int again = part;
        ended = false;
        loops.get(share).schedule(() -> run(share, again), TooManyOpenFilesException.RETRY_NANOS);
      } catch (IOException e) {
        failed(share, e);
      } catch (RuntimeException | Error e) {
        // If the pass never ended, no record would be acknowledged any more.
        failed(share, new IOException("flush of " + storage.describe() + " failed: " + e, e));
        throw e;
      } finally {
        // Stop the timer before a retry too, because waiting for a descriptor is not disk latency.
        timer.shareEnded(share);
        if (ended && left.decrementAndGet() == 0) {
          end(share);
        }
      }
    }

    /** Runs on the last loop to finish: syncs the directory entries of new logs, and reports. */
    private void end(int last) {
      IOException failure = null;
      if (!broken && hasNewLog()) {
        timer.passBegins(1, 0);
        try {
          storage.syncDirectory("");
        } catch (TooManyOpenFilesException e) {
          loops.get(last).schedule(() -> end(last), TooManyOpenFilesException.RETRY_NANOS);
          return;
        } catch (IOException e) {
          failure = e;
        } catch (RuntimeException e) {
          failure = new IOException("flush of " + storage.describe() + " failed: " + e, e);
        }
      }
      timer.shareEnded(0);
      passUnderWay = false; // before the report, which may begin the next
      if (failure != null) {
        failed(last, failure);
      } else if (!broken) {
        report(loops.get(last), () -> completed(parts));
      }
    }

    private boolean hasNewLog() {
      for (Part part : parts) {
        if (part.unit().makesRootEntry()) {
          return true;
        }
      }
      return false;
    }

    private void failed(int share, IOException cause) {
      broken = true;
      report(
          loops.get(share),
          () -> {
            stop();
            failure.accept(cause);
          });
    }
  }

  /**
   * Hands the end of a pass to the append loop, which begins the next one. Tries again while the
   * loop is full.
   */
  private void report(EventLoop flushLoop, Runnable end) {
    try {
      appendLoop.execute(end);
    } catch (RejectedExecutionException full) {
      if (!stopped) {
        flushLoop.schedule(() -> report(flushLoop, end), RETRY_NANOS);
      }
    }
  }

  private void commitJournal() throws IOException {
    long start = clock.monotonicNanos();
    journal.commit();
    long average = journalFlushNanos;
    journalFlushNanos = average + (clock.monotonicNanos() - start - average) / FLUSHES_IN_AVERAGE;
  }

  private void flush(Part part) throws IOException {
    try {
      part.unit().run(storage, part.log()::isDeleted);
    } catch (IOException e) {
      if (!part.log().isDeleted()) {
        throw e;
      }
    }
  }

  private void completed(List<Part> pass) {
    IndependentTasks reports = new IndependentTasks(); // a listener of one log may fail
    for (Part part : pass) {
      if (!stopped) {
        reports.run(() -> part.log().flushed(part.unit()));
      }
    }
    logsInLastPass = pass.size();
    lastPassEndNanos = clock.monotonicNanos();
    running = false;
    start();
    reports.throwLastFailure();
  }
}
