package io.millrace.server;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.DeferredWakeUps;
import io.millrace.concurrent.EventLoop;
import io.millrace.concurrent.HeapBudget;
import io.millrace.concurrent.ThreadEventLoop;
import io.millrace.config.DynamicBrokerConfigs;
import io.millrace.log.LogDirectory;
import io.millrace.log.LogManager;
import io.millrace.log.LogManagerConfig;
import io.millrace.log.LogStorageException;
import io.millrace.log.PartitionLog;
import io.millrace.log.ProducerExpiration;
import io.millrace.log.directory.DirectoryLogManager;
import io.millrace.log.storage.FileLogStorage;
import io.millrace.log.storage.FlushTimer;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.replication.BrokerSettings;
import io.millrace.replication.BrokerStanding;
import io.millrace.replication.DiskRelief;
import io.millrace.replication.LeadershipListener;
import io.millrace.replication.PartitionRegistry;
import io.millrace.replication.ReplicaContext;
import io.millrace.replication.ReplicatedPartition;
import io.millrace.replication.ReplicationConfig;
import io.millrace.replication.RoleSnapshot;
import io.millrace.replication.StorageKeeper;
import io.millrace.replication.TopicSettings;
import io.millrace.replication.health.PeerWatch;
import io.millrace.server.acl.AccessControl;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.coordinator.group.GroupCoordinator;
import io.millrace.server.coordinator.transaction.ProducerIds;
import io.millrace.server.coordinator.transaction.TransactionCoordinator;
import io.millrace.server.handler.BudgetedMetadata;
import io.millrace.server.handler.access.GuardedDispatcher;
import io.millrace.server.handler.record.HangingTransactions;
import io.millrace.server.handler.view.ViewContext;
import io.millrace.server.measure.GroupLags;
import io.millrace.server.metrics.HeapBudgets;
import io.millrace.server.metrics.HeapShare;
import io.millrace.server.metrics.Metric;
import io.millrace.server.metrics.ServerMetrics;
import io.millrace.server.peer.BrokerDialer;
import io.millrace.server.peer.BrokerFetchers;
import io.millrace.server.peer.Delegation;
import io.millrace.server.peer.MarkerRequests;
import io.millrace.server.peer.OpenTransactions;
import io.millrace.server.peer.PartitionEnds;
import io.millrace.server.peer.Probes;
import io.millrace.server.peer.QueueRegistrations;
import io.millrace.server.peer.TransactionQuestions;
import io.millrace.server.storage.GroupProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The logs, replicas and request handlers of a broker. Created on the start thread; each part then
 * has its own threads.
 */
final class BrokerRuntime {

  private final NodeConfig config;
  private final MetadataClient metadata;
  private final AccessControl access;
  private final LogManager logs;
  private final Clock clock;
  private final LongSupplier waitingReads;

  private final BrokerDialer brokers;
  private final PartitionRegistry registry;
  private final GroupService groups;
  private final TransactionService transactions;
  private final ShareService shares;
  private final PeerWatch peers;
  private final HangingTransactions hanging;
  private final StorageKeeper storage;
  private final SizeReporter sizes;
  private final GuardedDispatcher dispatcher;

  private BrokerRuntime(
      NodeContext node,
      NetworkLoops network,
      HeapBudgets budgets,
      BrokerDialer.Security security,
      MetadataClient metadata,
      TopicSettings settings,
      LogManager logs) {
    Loops loops = node.loops();
    SplittableRandom random = node.random();
    this.config = node.config();
    this.metadata = metadata;
    this.access =
        new AccessControl(
            config.acls().authorizer(), () -> metadata.image().acls(), node.auditLog());
    this.logs = logs;
    this.clock = node.clock();
    this.waitingReads = loops::waitingReads;
    int nodeId = config.quorum().nodeId();

    this.brokers =
        new BrokerDialer(
            nodeId, config.listeners().interBroker(), metadata::image, network, security);
    BrokerFetchers fetchers =
        new BrokerFetchers(brokers, config.replication().fetch().requestTimeout());
    ReplicaContext context =
        new ReplicaContext(
                nodeId,
                clock,
                replicationConfig(config),
                settings,
                metadata::image,
                metadata::brokerEpoch,
                () -> standing(metadata),
                new ControllerIsrProposer(metadata::alterPartition))
            .withTier(TierSetup.context(node, metadata));
    this.registry = new PartitionRegistry(context, logs, loops.start("registry"), fetchers);
    EventLoop timers = loops.start("timers");
    PartitionEnds ends = new PartitionEnds(brokers, config.replication().fetch().requestTimeout());
    CoordinatorLoops coordinatorLoops = new CoordinatorLoops(loops, config.groups().threads());
    this.groups =
        new GroupService(
            config.groups(),
            metadata::image,
            ends,
            coordinatorLoops,
            timers,
            clock,
            () -> settings.logConfig(GroupCoordinator.TOPIC).maxBatchBytes(),
            random.nextLong(),
            budgets.of(HeapShare.GROUPS));
    ProducerIds producerIds = new ProducerIds(metadata);
    this.transactions =
        new TransactionService(
            config.transactions(),
            metadata::image,
            producerIds,
            new MarkerRequests(brokers),
            coordinatorLoops,
            clock,
            () -> settings.logConfig(TransactionCoordinator.TOPIC).maxBatchBytes(),
            budgets);
    this.shares =
        new ShareService(
            config, metadata, registry, settings, brokers, coordinatorLoops, clock, budgets);
    registry.onLeadership(
        LeadershipListener.all(groups.roles(), transactions.roles(), shares.roles()));
    this.peers = SlowBrokerWatch.create(node, metadata, brokers, logs);
    this.hanging =
        new HangingTransactions(
            registry::partitions,
            new OpenTransactions(brokers),
            groups.pendingOffsets(),
            config.transactions().rules().maxTimeoutMs(),
            timers,
            clock);
    this.storage =
        new StorageKeeper(
            context, logs, registry, new ControllerStorageReporter(nodeId, metadata), timers);
    if (node.remoteStorage() != null) {
      new DiskRelief(logs, registry, timers).start();
    }
    new InternalTopicGrowth(config, metadata, timers).start();
    this.sizes = new SizeReporter(nodeId, metadata, registry, logs, timers);
    this.dispatcher =
        Handlers.create(
            config,
            BudgetedMetadata.start(metadata, budgets.of(HeapShare.METADATA), timers),
            registry,
            access,
            logs,
            settings,
            groups.coordinator(),
            shares,
            producerIds,
            transactions.coordinator(),
            new TransactionQuestions(brokers),
            budgets,
            new ViewContext(
                nodeId,
                config.groups().rules().share().maxSessions(),
                metadata::image,
                shares.partitions(),
                new QueueRegistrations(brokers)::register,
                timers,
                clock),
            clock,
            random);
    dispatcher.add(
        List.of(Probes.route(peers::ownDisk), node.reports().route(), Delegation.route()));
  }

  /**
   * Opens the logs, recovers them after an unclean stop, and creates the broker. Waits for the
   * disk.
   *
   * @throws NodeStartException if no directory can be used
   */
  static BrokerRuntime open(
      NodeContext node,
      NetworkLoops network,
      HeapBudgets budgets,
      BrokerDialer.Security security,
      DataDirectories directories,
      MetadataClient metadata,
      BrokerSettings changeable) {
    NodeConfig config = node.config();
    TopicSettings settings =
        new TopicSettings(config.quorum().nodeId(), metadata::image, config.topicConfigDefaults());
    LogManager logs =
        openLogs(
            node.metrics(),
            config,
            directories,
            settings,
            changeable,
            budgets.of(HeapShare.PRODUCERS),
            node.loops(),
            node.environment());
    return new BrokerRuntime(node, network, budgets, security, metadata, settings, logs);
  }

  LogManager logs() {
    return logs;
  }

  /** The replicas of this broker. */
  PartitionRegistry registry() {
    return registry;
  }

  /** Fails if this broker's file lacks important settings that the others have. */
  CompletableFuture<Void> checkFileSettings() {
    return new FileSettingsCheck(brokers, config).run();
  }

  private static LogManager openLogs(
      ServerMetrics metrics,
      NodeConfig config,
      DataDirectories dataDirectories,
      TopicSettings settings,
      BrokerSettings changeable,
      HeapBudget producers,
      Loops loops,
      NodeEnvironment environment) {
    Clock clock = environment.clock();
    List<Path> directories = dataDirectories.paths();
    LogManagerConfig defaults = LogManagerConfig.DEFAULT;
    long scrubBytesPerSecond = config.storage().scrubBytesPerSecond();
    LogManagerConfig logConfig =
        new LogManagerConfig(
            settings.nodeLogConfig(),
            defaults.tailCacheBytes(),
            new ProducerExpiration(
                () -> changeable.get(DynamicBrokerConfigs.PRODUCER_EXPIRATION_MS),
                config.storage().producers().checkIntervalMs(),
                producers),
            config.storage().retentionCheckIntervalMs(),
            defaults.checkpointIntervalMs(),
            config
                .storage()
                .cleaner()
                .withThreads(() -> changeable.get(DynamicBrokerConfigs.CLEANER_THREADS))
                .withIoMax(() -> changeable.get(DynamicBrokerConfigs.CLEANER_IO_MAX)),
            scrubBytesPerSecond,
            config.storage().journal());
    EventLoop scrubber = scrubBytesPerSecond > 0 ? loops.start("scrubber") : null;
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
              "append-" + i, failure -> opened.thenAccept(logs -> logs.appendTaskFailed(failure)));
      DeferredWakeUps.enableOn(append);
      if (config.storage().journal().inlineFlushNanos() > 0) {
        append.allowBorrowing();
      }
      List<EventLoop> flush = new ArrayList<>();
      for (int j = 0; j < LogDirectory.RECOMMENDED_FLUSH_LOOPS; j++) {
        flush.add(loops.start("flush-" + i + "-" + j));
      }
      FileLogStorage files = storage(directories.get(i), directories.size(), metrics, clock);
      loops.afterStop(files::closeFiles);
      String label = directories.get(i).toString();
      metrics.add(
          out -> {
            out.accept(Metric.DISK_OPEN_SEGMENTS.with(label).at(files.cachedFiles()));
            out.accept(Metric.DISK_SEGMENT_REOPENS.with(label).at(files.cacheMisses()));
          });
      var disk = environment.disks().apply(files);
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

  private static BrokerStanding standing(MetadataClient metadata) {
    if (metadata.leaseValid()) {
      return BrokerStanding.CONFIRMED;
    }
    return metadata.isFenced() ? BrokerStanding.FENCED : BrokerStanding.UNCONFIRMED;
  }

  private static ReplicationConfig replicationConfig(NodeConfig config) {
    var fetch = config.replication().fetch();
    return new ReplicationConfig(
        config.replication().lagTimeMaxMs(),
        fetch.waitMaxMs(),
        fetch.sizes().minBytes(),
        fetch.sizes().partitionMaxBytes(),
        fetch.sizes().responseMaxBytes(),
        fetch.backoffMs());
  }

  /** Services that start before the registration can add their routes to it. */
  GuardedDispatcher dispatcher() {
    return dispatcher;
  }

  GroupLags newLags(HeapBudgets budgets) {
    return new GroupLags(
        groups.coordinator(), shares.leaders(), budgets.of(HeapShare.QUEUES), brokers, clock);
  }

  BrokerDialer brokers() {
    return brokers;
  }

  GroupProgress groupProgress(HeapBudgets budgets) {
    return new GroupProgress(
        groups.coordinator(), shares.leaders(), budgets.of(HeapShare.QUEUES), brokers);
  }

  AccessControl access() {
    return access;
  }

  GroupCoordinator groups() {
    return groups.coordinator();
  }

  /** Starts to follow the metadata. */
  void follow() {
    metadata.addListener(registry);
    metadata.addListener(groups);
    metadata.addListener(shares);
    peers.start();
    groups.start();
    shares.start();
    storage.start();
    hanging.start();
    sizes.start();
  }

  /** Whether every replica of the newest image has its log. */
  CompletableFuture<Boolean> hasAllLogs() {
    return registry.settled().thenApply(settled -> logs.hasAllLogs());
  }

  /** Adds the metrics of replicas, logs and groups. */
  void publishMetrics(ServerMetrics metrics) {
    metrics.add(Metric.REPLICAS, "partitions", () -> registry.partitions().size());
    metrics.add(
        Metric.LED_PARTITIONS,
        "partitions-led",
        () -> count(ReplicatedPartition::role, RoleSnapshot::isLeader));
    metrics.add(
        Metric.REPLICAS_OFFLINE,
        "partitions-offline-here",
        () -> count(ReplicatedPartition::role, role -> role.role() == RoleSnapshot.Role.OFFLINE));
    metrics.add(
        Metric.LOG_DIRECTORIES.with("offline"),
        "log-directories-offline",
        () -> logs.offlineDirectories().size());
    metrics.add(
        Metric.LOG_DIRECTORIES.with("online"),
        "log-directories-online",
        () -> logs.onlineDirectories().size());
    metrics.add(Metric.DISK_READS_WAITING, "disk-reads-waiting", waitingReads);
    metrics.add(
        Metric.LOG_SIZE_BYTES,
        "log-bytes",
        () -> logs.logs().stream().mapToLong(PartitionLog::sizeInBytes).sum());
    metrics.add(
        Metric.LED_UNDER_REPLICATED_PARTITIONS,
        "under-replicated-partitions",
        () -> countLed(partition -> partition.isr().size() < partition.replicationFactor()));
    metrics.add(
        Metric.LED_REASSIGNING_PARTITIONS,
        "reassigning-partitions",
        () -> countLed(partition -> partition.reassignment() != null));
    metrics.add(
        Metric.CLEANER_BYTES_PER_SECOND,
        "log-cleaner-bytes-per-second",
        () -> logs.cleanerStats().lastBytesPerSecond());
    metrics.add(
        Metric.CLEANER_MAX_DIRTY_RATIO,
        "log-cleaner-max-dirty-percent",
        () -> Math.round(100 * logs.cleanerStats().maxDirtyRatio()));
    metrics.add(
        Metric.CLEANER_UNCLEANABLE_PARTITIONS,
        "log-cleaner-uncleanable-partitions",
        () -> logs.cleanerStats().uncleanablePartitions());
    metrics.add(
        Metric.CLEANER_READ_BYTES, "log-cleaner-bytes-read", () -> logs.cleanerStats().bytesRead());
    metrics.add(
        Metric.CLEANER_WRITTEN_BYTES,
        "log-cleaner-bytes-written",
        () -> logs.cleanerStats().bytesWritten());
    metrics.add(
        Metric.CLEANER_LAST_RUN_AGE_SECONDS,
        "log-cleaner-ms-since-last-run",
        () -> msSince(logs.cleanerStats().lastRunMs()));
    metrics.add(
        Metric.SCRUB_READ_BYTES, "log-scrub-bytes-read", () -> logs.scrubStats().bytesRead());
    metrics.add(
        Metric.SCRUB_PROGRESS_RATIO, "log-scrub-percent", () -> logs.scrubStats().percent());
    metrics.add(
        Metric.SCRUB_LAST_ROUND_AGE_SECONDS,
        "log-scrub-ms-since-last-round",
        () -> msSince(logs.scrubStats().lastRoundMs()));
    metrics.add(
        Metric.REPLICAS_DAMAGED,
        "partitions-damaged-here",
        () -> count(partition -> partition.log().damage() != null, damaged -> damaged));

    metrics.add(Metric.ACLS, "acls", () -> metadata.image().acls().size());
    metrics.add(Metric.AUTHORIZATION_FAILURES, "failed-authorization-total", access::refusals);
    metrics.add(Metric.METADATA_REVISION, "metadata-revision", () -> metadata.image().revision());
    metrics.add(
        Metric.TRANSACTION_MAX_HELD_RECORDS,
        "last-stable-offset-lag-max",
        () ->
            registry.partitions().stream()
                .filter(partition -> partition.role().isLeader())
                .map(ReplicatedPartition::log)
                .mapToLong(log -> log.highWatermark() - log.lastStableOffset())
                .max()
                .orElse(0));
    metrics.add(
        Metric.TRANSACTIONS_ORPHANED, "transactions-without-coordinator-aborted", hanging::aborted);
    transactions.publishMetrics(metrics);
    shares.publishMetrics(metrics);
    GroupCensus.publish(groups, clock, metrics);
  }

  private long msSince(long wallMs) {
    return wallMs < 0 ? -1 : Math.max(0, clock.wallMillis() - wallMs);
  }

  private <T> long count(Function<ReplicatedPartition, T> view, Predicate<T> condition) {
    return registry.partitions().stream().map(view).filter(condition).count();
  }

  private long countLed(Predicate<PartitionImage> condition) {
    MetadataImage image = metadata.image();
    long count = 0;
    for (TopicImage topic : image.topics().byName()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader() == config.quorum().nodeId() && condition.test(partition)) {
          count++;
        }
      }
    }
    return count;
  }

  /** Partitions that this broker leads in the newest image. */
  long leaderships() {
    return countLed(partition -> true);
  }

  /** Stops all replicas from leading or following. The logs stay open until {@link #closeLogs}. */
  CompletableFuture<Void> endRoles() {
    hanging.close();
    storage.close();
    sizes.stop();
    metadata.removeListener(registry);
    metadata.removeListener(groups);
    metadata.removeListener(shares);
    peers.close();
    groups.stop();
    transactions.stop();
    shares.stop();
    return registry.close();
  }

  /** Flushes and closes the logs. They must not be in use. */
  CompletableFuture<Void> closeLogs() {
    return logs.shutdown();
  }

  /** Any thread. */
  int logCount() {
    return logs.logs().size();
  }

  /** Closes the files as if the process was killed. */
  void abandonLogs() {
    logs.abandon();
  }
}
