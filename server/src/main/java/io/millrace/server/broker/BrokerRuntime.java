package io.millrace.server.broker;

import io.millrace.common.concurrent.Clock;
import io.millrace.common.concurrent.EventLoop;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.transaction.ProducerIds;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.log.LogManager;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.partition.NameLogs;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.replication.BrokerSettings;
import io.millrace.replication.ReplicaContext;
import io.millrace.replication.TopicSettings;
import io.millrace.replication.disks.DirectoryBalancer;
import io.millrace.replication.health.PeerWatch;
import io.millrace.replication.registry.DiskRelief;
import io.millrace.replication.registry.PartitionRegistry;
import io.millrace.replication.registry.StorageKeeper;
import io.millrace.replication.replica.LeadershipListener;
import io.millrace.server.backup.GroupProgress;
import io.millrace.server.broker.budget.TeamUse;
import io.millrace.server.broker.budget.UseExchange;
import io.millrace.server.broker.hosting.CoordinatorLoops;
import io.millrace.server.broker.hosting.GroupCensus;
import io.millrace.server.broker.hosting.GroupService;
import io.millrace.server.broker.hosting.ShareService;
import io.millrace.server.broker.hosting.TransactionService;
import io.millrace.server.broker.replicas.ControllerStorageReporter;
import io.millrace.server.broker.replicas.InternalTopicGrowth;
import io.millrace.server.broker.replicas.LogEndReporter;
import io.millrace.server.broker.replicas.ReplicaMetrics;
import io.millrace.server.broker.replicas.SizeReporter;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.directory.DataDirectories;
import io.millrace.server.handler.BudgetedMetadata;
import io.millrace.server.handler.access.GuardedDispatcher;
import io.millrace.server.handler.record.HangingTransactions;
import io.millrace.server.handler.schemas.ReplicatedSchemaLog;
import io.millrace.server.handler.schemas.SchemaLog;
import io.millrace.server.handler.schemas.SchemaRoutes;
import io.millrace.server.handler.topic.TopicAutoCreator;
import io.millrace.server.handler.view.ViewContext;
import io.millrace.server.monitoring.measure.GroupLags;
import io.millrace.server.monitoring.metrics.HeapBudgets;
import io.millrace.server.monitoring.metrics.HeapShare;
import io.millrace.server.monitoring.metrics.Metric;
import io.millrace.server.monitoring.metrics.ServerMetrics;
import io.millrace.server.network.peer.BrokerDialer;
import io.millrace.server.network.peer.BrokerFetchers;
import io.millrace.server.network.peer.Delegation;
import io.millrace.server.network.peer.MarkerRequests;
import io.millrace.server.network.peer.OpenTransactions;
import io.millrace.server.network.peer.PartitionEnds;
import io.millrace.server.network.peer.Probes;
import io.millrace.server.network.peer.QueueRegistrations;
import io.millrace.server.network.peer.TransactionQuestions;
import io.millrace.server.node.NodeStartException;
import io.millrace.server.node.loops.Loops;
import io.millrace.server.security.acl.AccessControl;
import io.millrace.server.security.acl.GroupsFeature;
import io.millrace.server.security.quota.TeamRates;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The logs, replicas and request handlers of a broker. Created on the start thread; each part then
 * has its own threads.
 */
public final class BrokerRuntime {

  private final NodeConfig config;
  private final MetadataClient metadata;
  private final AccessControl access;
  private final TopicSettings settings;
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
  private final LogEndReporter logEnds;
  private final SizeReporter sizes;
  private final UseExchange teams;
  private final DirectoryBalancer directoryBalancer;
  private final GuardedDispatcher dispatcher;
  private final SchemaLog schemaLog;
  private final HeapBudgets budgets;
  private final GroupLags lags;

  private BrokerRuntime(
      BrokerParts parts,
      NetworkLoops network,
      HeapBudgets budgets,
      TeamRates rates,
      BrokerDialer.Security security,
      MetadataClient metadata,
      TopicSettings settings,
      BrokerSettings changeable,
      LogManager logs) {
    Loops loops = parts.loops();
    SplittableRandom random = parts.random();
    this.config = parts.config();
    this.metadata = metadata;
    this.access =
        new AccessControl(
            config.acls().authorizer(), () -> metadata.image().acls(), parts.auditLog());
    this.settings = settings;
    this.logs = logs;
    this.clock = parts.clock();
    this.waitingReads = loops::waitingReads;
    int nodeId = config.quorum().nodeId();

    this.brokers =
        new BrokerDialer(
            nodeId, config.listeners().interBroker(), metadata::image, network, security);
    BrokerFetchers fetchers = ReplicationSetup.fetchers(parts, brokers);
    ReplicaContext context = ReplicationSetup.context(parts, metadata, settings);
    this.registry = new PartitionRegistry(context, logs, loops.start("registry"), fetchers);
    registry.nameLogsWith(names ->
        metadata.send(
            new NameLogs(nodeId, metadata.brokerEpoch(), names), TimeUnit.SECONDS.toNanos(2)));
    EventLoop timers = loops.start("timers");
    PartitionEnds ends = new PartitionEnds(brokers, config.replication().fetch().requestTimeout());
    CoordinatorLoops coordinatorLoops =
        new CoordinatorLoops(loops::start, config.groups().threads());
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
            config,
            metadata,
            registry,
            settings,
            brokers,
            coordinatorLoops,
            clock,
            budgets,
            parts.linkedTopics());
    registry.onLeadership(
        LeadershipListener.all(groups.roles(), transactions.roles(), shares.roles()));
    this.peers = SlowBrokerWatch.create(parts, metadata, brokers, logs);
    this.hanging =
        new HangingTransactions(
            // The transactions of a mirror have their coordinators in another cluster.
            () ->
                registry.partitions().stream()
                    .filter(one -> !metadata.image().links().isCopy(one.id().topicId()))
                    .toList(),
            new OpenTransactions(brokers),
            groups.pendingOffsets(),
            config.transactions().rules().maxTimeoutMs(),
            timers,
            clock);
    this.storage =
        new StorageKeeper(
            context, logs, registry, new ControllerStorageReporter(nodeId, metadata), timers);
    if (parts.remote() != null) {
      new DiskRelief(logs, registry, timers).start();
    }
    new InternalTopicGrowth(config, metadata, timers).start();
    if (config.sasl().readsGroups()) {
      new GroupsFeature(metadata, timers).start();
    }
    this.logEnds =
        new LogEndReporter(
            context,
            registry,
            report -> metadata.send(report, TimeUnit.SECONDS.toNanos(2)),
            timers);
    this.sizes = new SizeReporter(metadata, registry, logs, changeable, metadata::send, timers);
    this.directoryBalancer = registry.newDirectoryBalancer(changeable, timers);
    var teamUse = new TeamUse(nodeId, metadata::image, rates);
    this.teams = new UseExchange(brokers, parts.reports(), registry, rates, teamUse, timers);
    var handlers =
        new Handlers(
            parts,
            BudgetedMetadata.start(metadata, budgets.of(HeapShare.METADATA), timers),
            new Handlers.Storage(registry, logs, settings),
            new Handlers.Coordinators(
                groups.coordinator(),
                shares,
                producerIds,
                transactions.coordinator(),
                new TransactionQuestions(brokers)),
            budgets,
            teamUse);
    var views =
        new ViewContext(
            nodeId,
            config.groups().rules().share().maxSessions(),
            metadata::image,
            shares.partitions(),
            new QueueRegistrations(brokers)::register,
            timers,
            clock);
    this.dispatcher = handlers.create(access, views, random);
    dispatcher.add(
        List.of(Probes.route(peers::ownDisk), parts.reports().route(), Delegation.route()));
    dispatcher.add(SchemaRoutes.of(registry, metadata::image, clock));
    this.schemaLog =
        new ReplicatedSchemaLog(
            brokers,
            metadata,
            new TopicAutoCreator(config, metadata, registry::settled, clock),
            clock);
    this.budgets = budgets;
    this.lags =
        new GroupLags(
            groups.coordinator(), shares.leaders(), budgets.of(HeapShare.QUEUES), brokers, clock);
  }

  /**
   * Opens the logs, recovers them after an unclean stop, and creates the broker. Waits for the
   * disk.
   *
   * @throws NodeStartException if no directory can be used
   */
  static BrokerRuntime open(
      BrokerParts parts,
      NetworkLoops network,
      HeapBudgets budgets,
      TeamRates rates,
      BrokerDialer.Security security,
      DataDirectories directories,
      MetadataClient metadata,
      BrokerSettings changeable) {
    NodeConfig config = parts.config();
    TopicSettings settings =
        new TopicSettings(config.quorum().nodeId(), metadata::image, config.topicConfigDefaults());
    LogManager logs =
        LogSetup.open(parts, directories, settings, changeable, metadata::image, budgets);
    return new BrokerRuntime(
        parts, network, budgets, rates, security, metadata, settings, changeable, logs);
  }

  public LogManager logs() {
    return logs;
  }

  public TopicSettings settings() {
    return settings;
  }

  /** The replicas of this broker. */
  public PartitionRegistry registry() {
    return registry;
  }

  /** Fails if this broker's file lacks important settings that the others have. */
  CompletableFuture<Void> checkFileSettings() {
    return new FileSettingsCheck(brokers, config).run();
  }

  /** Services that start before the registration can add their routes to it. */
  public GuardedDispatcher dispatcher() {
    return dispatcher;
  }

  public GroupLags lags() {
    return lags;
  }

  public SchemaLog schemaLog() {
    return schemaLog;
  }

  HeapBudgets budgets() {
    return budgets;
  }

  public BrokerDialer brokers() {
    return brokers;
  }

  public GroupProgress groupProgress() {
    return new GroupProgress(
        groups.coordinator(), shares.leaders(), budgets.of(HeapShare.QUEUES), brokers);
  }

  public AccessControl access() {
    return access;
  }

  public GroupCoordinator groups() {
    return groups.coordinator();
  }

  /** Starts to follow the metadata. */
  void follow() {
    metadata.addListener(registry);
    metadata.addListener(logEnds);
    metadata.addListener(groups);
    metadata.addListener(shares);
    metadata.addListener(teams);
    peers.start();
    groups.start();
    shares.start();
    storage.start();
    hanging.start();
    sizes.start();
    directoryBalancer.start();
  }

  /** Whether every replica of the newest image has its log. */
  CompletableFuture<Boolean> hasAllLogs() {
    return registry.settled().thenApply(settled -> logs.hasAllLogs());
  }

  /** Adds the metrics of replicas, logs and groups. */
  void publishMetrics(ServerMetrics metrics) {
    new ReplicaMetrics(config.quorum().nodeId(), metadata, registry, settings, logs, clock)
        .publish(metrics);
    metrics.add(
        Metric.DISK_READS_WAITING,
        "disk-reads-waiting",
        () -> waitingReads.getAsLong() + logs.waitingPacedReads());
    metrics.add(out -> {
      for (var disk : logs.diskPressures().entrySet()) {
        long percent = Math.round(100 * disk.getValue());
        out.accept(Metric.DISK_PRESSURE_RATIO.with(disk.getKey()).at(percent));
      }
    });
    metrics.add(Metric.ACLS, "acls", () -> metadata.image().acls().size());
    metrics.add(Metric.AUTHORIZATION_FAILURES, "failed-authorization-total", access::refusals);
    metrics.add(Metric.METADATA_REVISION, "metadata-revision", () -> metadata.image().revision());
    metrics.add(
        Metric.TRANSACTIONS_ORPHANED, "transactions-without-coordinator-aborted", hanging::aborted);
    transactions.publishMetrics(metrics);
    shares.publishMetrics(metrics);
    GroupCensus.publish(groups, clock, metrics);
  }

  /** Stops all replicas from leading or following. The logs stay open until {@link #closeLogs}. */
  CompletableFuture<Void> endRoles() {
    hanging.close();
    storage.close();
    sizes.stop();
    directoryBalancer.stop();
    metadata.removeListener(registry);
    metadata.removeListener(logEnds);
    logEnds.close();
    metadata.removeListener(groups);
    metadata.removeListener(shares);
    metadata.removeListener(teams);
    teams.stop();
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
