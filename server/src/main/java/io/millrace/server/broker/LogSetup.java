package io.millrace.server.broker;

import io.millrace.common.concurrent.Clock;
import io.millrace.common.concurrent.DeferredWakeUps;
import io.millrace.common.concurrent.EventLoop;
import io.millrace.common.concurrent.TaskFailures;
import io.millrace.common.concurrent.ThreadEventLoop;
import io.millrace.common.memory.MemoryPlan;
import io.millrace.log.CleanerConfig;
import io.millrace.log.JournalConfig;
import io.millrace.log.LogDirectory;
import io.millrace.log.LogManager;
import io.millrace.log.LogManagerConfig;
import io.millrace.log.LogStorageException;
import io.millrace.log.ProducerExpiration;
import io.millrace.log.config.DynamicBrokerConfigs;
import io.millrace.log.directory.DirectoryLogManager;
import io.millrace.log.storage.FileLogStorage;
import io.millrace.log.storage.FlushTimer;
import io.millrace.metadata.image.Feature;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.replication.BrokerSettings;
import io.millrace.replication.TopicSettings;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.directory.DataDirectories;
import io.millrace.server.monitoring.metrics.HeapBudgets;
import io.millrace.server.monitoring.metrics.HeapShare;
import io.millrace.server.monitoring.metrics.Metric;
import io.millrace.server.monitoring.metrics.ServerMetrics;
import io.millrace.server.node.NodeStartException;
import io.millrace.server.node.loops.LazyEventLoop;
import io.millrace.server.node.loops.Loops;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Opens the log directories of a broker, and starts the threads that serve them. */
final class LogSetup {

  private LogSetup() {}

  /**
   * Waits for the disk, and for the recovery after an unclean stop.
   *
   * @throws NodeStartException if no directory can be used
   */
  static LogManager open(
      BrokerParts parts,
      DataDirectories dataDirectories,
      TopicSettings settings,
      BrokerSettings changeable,
      Supplier<MetadataImage> image,
      HeapBudgets budgets) {
    NodeConfig config = parts.config();
    Loops loops = parts.loops();
    Clock clock = parts.clock();
    List<Path> directories = dataDirectories.paths();
    JournalConfig journal = journalConfig(config.storage().journal(), changeable, image, clock);
    LogManagerConfig logConfig =
        logConfig(config, parts.memory(), settings, changeable, journal, budgets);
    EventLoop scrubber =
        config.storage().scrubBytesPerSecond() > 0 ? loops.start("scrubber") : null;
    List<EventLoop> cleaners = new ArrayList<>();
    int cleanerThreads =
        config.storage().cleanerEnabled() ? DynamicBrokerConfigs.MAX_CLEANER_THREADS : 0;
    for (int i = 0; i < cleanerThreads; i++) {
      cleaners.add(new LazyEventLoop(loops, "cleaner-" + i));
    }
    CompletableFuture<LogManager> opened = new CompletableFuture<>();
    List<LogDirectory> served = new ArrayList<>();
    for (int i = 0; i < directories.size(); i++) {
      ThreadEventLoop append =
          loops.start(
              "append-" + i,
              failure ->
                  opened
                      .thenAccept(logs -> logs.appendTaskFailed(failure))
                      .exceptionally(TaskFailures::reportIfBug));
      DeferredWakeUps.enableOn(append);
      if (config.storage().journal().inlineFlushNanos() > 0) {
        append.allowBorrowing();
      }
      List<EventLoop> flush = new ArrayList<>();
      for (int j = 0; j < LogDirectory.RECOMMENDED_FLUSH_LOOPS; j++) {
        flush.add(loops.start("flush-" + i + "-" + j));
      }
      FileLogStorage files =
          storage(directories.get(i), directories.size(), parts.metrics(), clock);
      loops.afterStop(files::closeFiles);
      publishMetrics(files, directories.get(i).toString(), parts.metrics());
      var disk = parts.disks().apply(files);
      served.add(
          new LogDirectory(
              disk, append, flush, cleaners, scrubber, loops.startReaders("read-" + i)));
    }
    try {
      LogManager logs =
          DirectoryLogManager.open(
              logConfig, served, dataDirectories.unusable(), dataDirectories.anyMissing(), clock);

      opened.complete(logs);
      return logs;
    } catch (LogStorageException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    }
  }

  private static LogManagerConfig logConfig(
      NodeConfig config,
      MemoryPlan memory,
      TopicSettings settings,
      BrokerSettings changeable,
      JournalConfig journal,
      HeapBudgets budgets) {
    LogManagerConfig defaults = LogManagerConfig.DEFAULT;
    CleanerConfig cleaner = config.storage().cleaner();
    return new LogManagerConfig(
        settings.nodeLogConfig(),
        memory.tailsPerDisk(),
        new ProducerExpiration(
            () -> changeable.get(DynamicBrokerConfigs.PRODUCER_EXPIRATION_MS),
            config.storage().producers().checkIntervalMs(),
            budgets.of(HeapShare.PRODUCERS)),
        config.storage().retentionCheckIntervalMs(),
        defaults.checkpointIntervalMs(),
        cleaner
            .withBufferAndBackoff(
                () ->
                    changeable.getOr(
                        DynamicBrokerConfigs.CLEANER_BUFFER, cleaner.dedupeBufferBytes()),
                () -> changeable.get(DynamicBrokerConfigs.CLEANER_BACKOFF))
            .withRoom(() -> memory.cleaner(budgets.of(HeapShare.TOTAL).used()))
            .withThreads(() -> changeable.get(DynamicBrokerConfigs.CLEANER_THREADS))
            .withIoMax(() -> changeable.get(DynamicBrokerConfigs.CLEANER_IO_MAX)),
        config.storage().scrubBytesPerSecond(),
        journal,
        budgets.reads(),
        () -> changeable.get(DynamicBrokerConfigs.DISK_RESERVE));
  }

  private static JournalConfig journalConfig(
      JournalConfig fixed, BrokerSettings changeable, Supplier<MetadataImage> image, Clock clock) {
    BooleanSupplier isTuned = () -> changeable.get(DynamicBrokerConfigs.FLUSH_TUNING);
    return new JournalConfig(
        fixed.bytes(),
        fixed.inlineFlushNanos(),
        isTuned,
        () -> changeable.get(DynamicBrokerConfigs.READ_PACING),
        new JournalCompressionRule(
            // After a rollback, 1.4.0 could not replay a compressed journal.
            () -> isTuned.getAsBoolean() && Feature.REPLICA_VERSION.level(image.get()) > 0,
            JournalCompressionRule::systemCpuLoad,
            clock));
  }

  private static FileLogStorage storage(
      Path directory, int directories, ServerMetrics metrics, Clock clock) {
    var flushes =
        metrics.newHistogram(Metric.DISK_FLUSH_DURATION_SECONDS.with(directory.toString()));
    try {
      return FileLogStorage.at(
          directory,
          new FlushTimer(clock, flushes::record),
          FileLogStorage.maxCachedFiles(directories));
    } catch (IOException e) {
      throw new NodeStartException(
          "cannot use data directory " + directory + ": " + e.getMessage(), e);
    }
  }

  private static void publishMetrics(FileLogStorage files, String label, ServerMetrics metrics) {
    metrics.add(out -> {
      out.accept(Metric.DISK_OPEN_SEGMENTS.with(label).at(files.cachedFiles()));
      out.accept(Metric.DISK_SEGMENT_REOPENS.with(label).at(files.cacheMisses()));
    });
  }
}
