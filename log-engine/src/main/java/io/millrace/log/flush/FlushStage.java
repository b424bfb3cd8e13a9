package io.millrace.log.flush;

import io.millrace.common.concurrent.Clock;
import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.common.concurrent.DeferredWakeUps;
import io.millrace.common.concurrent.EventLoop;
import io.millrace.common.concurrent.IndependentTasks;
import io.millrace.log.DiskDelay;
import io.millrace.log.DiskMeter;
import io.millrace.log.DiskMeter.Work;
import io.millrace.log.DiskThroughput;
import io.millrace.log.JournalConfig;
import io.millrace.log.LogDirectory;
import io.millrace.log.journal.Journal;
import io.millrace.log.partition.FlushUnit;
import io.millrace.log.partition.SegmentedLog;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.LogStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group flush of a directory. What is written during a pass accumulates for the next, so the slower
 * the disk, the more each flush covers.
 *
 * <p>Small appends go to the {@link Journal}, which needs one flush for all of them, as far as the
 * {@link FlushStrategy} allows. The files of the other logs are flushed in parallel passes, so
 * small appends do not wait for a large write to another log. A log is in at most one pass. If the
 * disk is fast and has no other pass, the append loop flushes the journal itself, which saves two
 * wake-ups.
 *
 * <p>Once the append loop knows of a failed flush, no pass begins or completes: the kernel may have
 * dropped the pages and report success the next time.
 */
@ConfinedTo("the append loop, except for the passes themselves")
public final class FlushStage {

  private static final Logger LOG = LoggerFactory.getLogger(FlushStage.class);

  private static final long RETRY_NANOS = 1_000_000;
  private static final int FLUSHES_IN_AVERAGE = 16;
  private static final long MAX_GATHER_NANOS = 250_000;
  private static final int MAX_LOCKED_OUT_PASSES = 8;

  /**
   * Passes wait at most this often in a row for the journal's emptying, which other work can hold
   * up. Then they go on until it has caught up.
   */
  private static final int MAX_PAUSES = 50;

  private static final long PAUSE_NANOS = 2_000_000;

  /** Further logs wait for the next pass, because they might not fit into the journal's frame. */
  private static final int MAX_JOURNAL_PASS_BYTES = 768 << 10;

  /** Passes grow this large only if records arrive about as fast as the disk takes them. */
  private static final int BACKLOG_BYTES = 512 << 10;

  private record Part(SegmentedLog log, FlushUnit unit) {}

  private final LogStorage storage;
  private final EventLoop appendLoop;
  private final FlushPass.Worker inlineWorker;
  private final FlushPass.Worker journalWorker;
  private final FileFlushQueue files;
  private final Journal journal;
  private final long inlineFlushNanos;
  private final Clock clock;
  private final DiskTimer timer;
  private final DiskMeter meter;
  private final BooleanSupplier isTuned;
  private final Predicate<DiskMeter> compresses;
  private final Consumer<IOException> failure;
  private final Set<SegmentedLog> dirty = new LinkedHashSet<>();
  private final List<Runnable> waitingForIdle = new ArrayList<>();
  private final AtomicInteger passesOnDisk = new AtomicInteger();

  /** Whether a pass of the journal is under way or about to begin. */
  private boolean journalBusy;

  /** Logs that wait for the end of their pass. They are set aside, so that no scan repeats them. */
  private final Set<SegmentedLog> afterFilePass = new LinkedHashSet<>();

  /** The dirty logs that have come back from the queue of files, because they stayed small. */
  private final Set<SegmentedLog> stayedSmall = new HashSet<>();

  /** How many passes in a row have only waited for the lock of the journal. */
  private int lockedOutPasses;

  private int pauses;
  private FlushTuning tuning = FlushTuning.INITIAL;
  private @Nullable DiskThroughput tunedAfter;
  private long producersBytesInPasses;
  private int logsInLastJournalPass;
  private long journalPassEndNanos;
  private volatile boolean stopped;

  /** A moving average. One pass at a time writes it. */
  private volatile long journalFlushNanos;

  public FlushStage(
      LogDirectory directory,
      Journal journal,
      JournalConfig config,
      Clock clock,
      DiskMeter meter,
      Consumer<IOException> failure) {
    this.storage = directory.storage();
    this.appendLoop = directory.appendLoop();
    this.journal = journal;
    this.inlineFlushNanos = config.inlineFlushNanos();
    this.clock = clock;
    this.timer = new DiskTimer(clock, appendLoop);
    this.meter = meter;
    this.isTuned = config.tunesFlushes();
    this.compresses = config.compresses();
    this.failure = failure;
    // The first loop does slow work in the background, and the second one flushes the journal.
    List<EventLoop> loops = directory.flushLoops();
    int last = loops.size() - 1;
    this.inlineWorker = workerOn(appendLoop);
    this.journalWorker = workerOn(loops.get(Math.min(1, last)));
    this.files =
        new FileFlushQueue(loops.stream().skip(Math.min(2, last)).map(this::workerOn).toList());
  }

  private FlushPass.Worker workerOn(EventLoop loop) {
    return new FlushPass.Worker(loop, timer.newFlushes());
  }

  public void add(SegmentedLog log) {
    dirty.add(log);
  }

  /**
   * Starts to flush all pending logs. Nothing begins during a pass of the journal, which is short,
   * so that its logs cannot also get into a pass of files.
   */
  public void start() {
    if (journalBusy || stopped) {
      return;
    }
    journalBusy = true;
    if (journalFlushNanos < inlineFlushNanos && !dirty.isEmpty()) {
      // After the queued tasks: they append more records, tell followers, and send answers.
      appendLoop.schedule(() -> beginPasses(true), gatherNanos());
    } else {
      beginInStepWithEmptying();
    }
  }

  private void beginInStepWithEmptying() {
    if (!journal.outrunsEmptying()) {
      pauses = 0;
    } else if (pauses < MAX_PAUSES && !dirty.isEmpty()) {
      pauses++;
      appendLoop.schedule(this::beginInStepWithEmptying, PAUSE_NANOS);
      return;
    }
    beginPasses(false);
  }

  /**
   * How long the next pass waits for more records. While several logs are written, passes are about
   * one flush apart. A single writer never waits, and neither does the first after a pause. A
   * network thread that has borrowed the loop does not wait, because it reads nothing meanwhile.
   */
  private long gatherNanos() {
    long since = clock.monotonicNanos() - journalPassEndNanos;
    return logsInLastJournalPass < 2 || appendLoop.isBorrowed()
        ? 0
        : Math.max(0, Math.min(journalFlushNanos, MAX_GATHER_NANOS) - since);
  }

  private void beginPasses(boolean diskIsFast) {
    if (stopped) {
      return;
    }
    List<Part> journaled = new ArrayList<>();
    boolean journalLocked = false;
    long bytes = 0;
    for (var logs = dirty.iterator(); logs.hasNext() && bytes < MAX_JOURNAL_PASS_BYTES; ) {
      SegmentedLog log = logs.next();
      long size = log.flusher().unflushedBytes();
      boolean hasWaited = stayedSmall.remove(log);
      if (!log.flusher().waitsForFlush() || log.isDeleted() || files.isWaiting(log)) {
        logs.remove();
        continue;
      }
      if (files.isFlushing(log)) {
        afterFilePass.add(log);
      } else if (!log.flusher().fitsJournal() || !(hasWaited || isWorthJournaling(size, bytes))) {
        files.add(log, /* mayUseJournal= */ log.flusher().fitsJournal());
      } else if (log.flusher().tryJournal()) {
        journaled.add(new Part(log, log.flusher().takeUnit()));
        bytes += size + log.directory().length();
      } else if (lockedOutPasses < MAX_LOCKED_OUT_PASSES && journal.isLocked()) {
        journalLocked = true; // waiting for it takes less time than flushing all the other logs
        if (hasWaited) {
          stayedSmall.add(log);
        }
        continue;
      } else {
        files.add(log, /* mayUseJournal= */ false);
      }
      logs.remove();
    }
    lockedOutPasses = journalLocked && journaled.isEmpty() ? lockedOutPasses + 1 : 0;
    beginFilePasses();
    if (!journaled.isEmpty() || journalLocked) {
      flushJournal(journaled, diskIsFast && files.isIdle() && !journalLocked);
      return;
    }
    journalBusy = false;
    if (!stayedSmall.isEmpty()) {
      start();
    } else if (files.isIdle()) {
      waitingForIdle.forEach(Runnable::run);
      waitingForIdle.clear();
    }
  }

  private void flushJournal(List<Part> parts, boolean inline) {
    Runnable then =
        () -> {
          journalBusy = false;
          logsInLastJournalPass = parts.size();
          journalPassEndNanos = clock.monotonicNanos();
        };
    Outcome outcome = new Outcome(parts, 0, then);
    passesOnDisk.incrementAndGet();
    if (inline) {
      InlineCommit commit = new InlineCommit(outcome);
      FlushPass pass = journalPass(commit::run, outcome, inlineWorker, commit);
      DeferredWakeUps.wakeNow();
      pass.runHere();
    } else {
      commitOnFlushLoop(outcome);
    }
  }

  private void commitOnFlushLoop(Outcome outcome) {
    journalPass(this::commitJournal, outcome, journalWorker, outcome).start();
  }

  private FlushPass journalPass(
      DiskWork commit, Outcome outcome, FlushPass.Worker worker, FlushPass.Listener listener) {
    long bytes = appendedBytes(outcome.parts) + files.flushingBytes();
    return new FlushPass(storage, List.of(commit), bytes, worker, listener);
  }

  private boolean isWorthJournaling(long size, long bytesInPass) {
    boolean isQuiet = files.isIdle() && bytesInPass <= Journal.MAX_ENTRY_BYTES;
    return tuning.strategy().journals(size, isQuiet);
  }

  private void beginFilePasses() {
    if (!stopped) {
      files.assign(tuning.isBusy(), this::journalInstead).forEach(this::flushFiles);
    }
  }

  private void journalInstead(SegmentedLog log) {
    stayedSmall.add(log);
    dirty.add(log);
  }

  @SuppressWarnings("ReferenceEquality") // the meter creates a new object for each second
  private void tune() {
    DiskThroughput second = meter.lastSecond();
    if (second == tunedAfter) {
      return;
    }
    tunedAfter = second;
    timer.adaptTo(second);
    FlushTuning before = tuning;
    tuning =
        isTuned.getAsBoolean() ? before.after(second, journal.isShrinking()) : FlushTuning.INITIAL;
    if (tuning.chosen() != before.chosen()) {
      LOG.info(
          "changing the way of flushing on a saturated disk path={} strategy={} earlierBytesPerSecond={}",
          storage.describe(),
          tuning.chosen(),
          Math.round(before.rate()));
    }
  }

  private void flushFiles(FileFlushQueue.Assignment pass) {
    List<Part> parts = new ArrayList<>();
    List<DiskWork> flushes = new ArrayList<>();
    boolean hasNewLog = false;
    for (SegmentedLog log : pass.logs()) {
      Part part = new Part(log, log.flusher().takeUnit());
      parts.add(part);
      flushes.add(() -> flush(part));
      hasNewLog |= part.unit().makesRootEntry();
    }
    if (hasNewLog) {
      flushes.add(this::flushRoot);
    }
    Runnable then =
        () -> {
          files.completed(pass);
          dirty.addAll(afterFilePass);
          afterFilePass.clear();
          beginFilePasses();
        };
    passesOnDisk.incrementAndGet();
    new FlushPass(
            storage,
            flushes,
            files.flushingBytes(),
            pass.worker(),
            new Outcome(parts, parts.size(), then))
        .start();
  }

  private static long appendedBytes(List<Part> parts) {
    long bytes = 0;
    for (Part part : parts) {
      bytes += part.unit().appendedBytes();
    }
    return bytes;
  }

  /** Runs a task once everything added until then was flushed; never after a failure. */
  public void whenIdle(Runnable task) {
    waitingForIdle.add(task);
    start();
  }

  /** Samples the disk's delay. Any thread, but only one at a time. */
  public DiskDelay sampleDelay() {
    return timer.sample(storage.describe());
  }

  /** Prevents further passes. */
  public void stop() {
    stopped = true;
  }

  /** Whether no flush loop is still running a pass. Any thread. */
  public boolean isQuiet() {
    return passesOnDisk.get() == 0;
  }

  private void commitJournal() throws IOException {
    boolean compress = compresses.test(meter);
    long start = clock.monotonicNanos();
    journal.commit(compress);
    noteCommitSince(start);
  }

  private void noteCommitSince(long start) {
    long average = journalFlushNanos;
    journalFlushNanos = average + (clock.monotonicNanos() - start - average) / FLUSHES_IN_AVERAGE;
  }

  private void flushRoot() throws IOException {
    storage.syncDirectory("");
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

  /**
   * Commits the journal on the append loop. If another thread is using the journal, a flush loop
   * waits for that thread and commits instead.
   */
  private final class InlineCommit implements FlushPass.Listener {
    private final Outcome outcome;
    private boolean committed;

    InlineCommit(Outcome outcome) {
      this.outcome = outcome;
    }

    void run() throws IOException {
      long start = clock.monotonicNanos();
      committed = journal.tryCommit();
      if (committed) {
        noteCommitSince(start);
      }
    }

    @Override
    public void failed(EventLoop loop, IOException cause) {
      outcome.failed(loop, cause);
    }

    @Override
    public void ended(EventLoop loop, boolean succeeded) {
      if (succeeded && !committed) {
        commitOnFlushLoop(outcome);
      } else {
        outcome.ended(loop, succeeded);
      }
    }
  }

  /** Hands the result of a pass to the append loop, which then begins the next one. */
  private final class Outcome implements FlushPass.Listener {
    private final List<Part> parts;
    private final int fileCount;
    private final Runnable beforeNextPass;
    private long producersBytes;
    private final long beganNanos = clock.monotonicNanos();

    Outcome(List<Part> parts, int fileCount, Runnable beforeNextPass) {
      this.parts = parts;
      this.fileCount = fileCount;
      this.beforeNextPass = beforeNextPass;
      for (Part part : parts) {
        meter.count(part.log().writer().work(), part.unit().appendedBytes());
        producersBytes +=
            part.log().writer().work() == Work.PRODUCERS ? part.unit().appendedBytes() : 0;
      }
      producersBytesInPasses += producersBytes;
    }

    @Override
    public void failed(EventLoop loop, IOException cause) {
      report(
          loop,
          () -> {
            stop();
            failure.accept(cause);
          });
    }

    @Override
    public void ended(EventLoop loop, boolean succeeded) {
      passesOnDisk.decrementAndGet();
      if (succeeded) {
        report(loop, this::completed);
      }
    }

    /** Tries again while the append loop is full. */
    private void report(EventLoop flushLoop, Runnable result) {
      try {
        appendLoop.execute(result);
      } catch (RejectedExecutionException full) {
        if (!stopped) {
          flushLoop.schedule(() -> report(flushLoop, result), RETRY_NANOS);
        }
      }
    }

    private void completed() {
      if (producersBytes > 0) {
        boolean hasBacklog =
            producersBytesInPasses >= BACKLOG_BYTES || (fileCount > 0 && !files.hasIdleLoop());
        meter.flushed(producersBytes, fileCount, clock.monotonicNanos() - beganNanos, hasBacklog);
        producersBytesInPasses -= producersBytes;
      }
      tune();
      IndependentTasks reports = new IndependentTasks(); // a listener of one log may fail
      for (Part part : parts) {
        if (!stopped) {
          reports.run(() -> part.log().flusher().flushed(part.unit()));
        }
      }
      beforeNextPass.run();
      start();
      reports.throwLastFailure();
    }
  }
}
