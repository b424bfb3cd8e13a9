package io.millrace.server;

import io.millrace.concurrent.Clock;
import io.millrace.config.DynamicBrokerConfigs;
import io.millrace.metadata.MetadataNode;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.CredentialsImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.network.VoterSearch;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.quorum.KnownVoters;
import io.millrace.metadata.quorum.RatisQuorum;
import io.millrace.metadata.quorum.VoterAddress;
import io.millrace.metadata.request.AddInitialUser;
import io.millrace.metadata.request.RegisterBroker;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.tls.NodeTrust;
import io.millrace.replication.BrokerSettings;
import io.millrace.server.acl.Permissions;
import io.millrace.server.authority.JoinService;
import io.millrace.server.config.AuthorityConfig;
import io.millrace.server.config.Endpoint;
import io.millrace.server.config.Exposure;
import io.millrace.server.config.InitialUser;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.QuorumConfig;
import io.millrace.server.identity.AuditLog;
import io.millrace.server.network.NettyServer;
import io.millrace.server.network.PortTakenException;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestProcessor;
import io.millrace.server.quota.Quotas;
import io.millrace.server.sasl.Logins;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node, step by step, on its own thread. Quick checks come first, so that an operator sees
 * errors at once. The quorum starts while the logs are recovered. If a step fails, the earlier ones
 * are undone.
 */
final class NodeStart {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStart.class);
  private static final int FATAL_EXIT = 3;
  private static final long POLL_MILLIS = 100;
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The configured bootstrap servers. {@link #config} drops them once the voters are found. */
  private final List<InetSocketAddress> bootstrapServers;

  private NodeConfig config;
  private final NodeProgress progress;
  private final Clock clock;
  private final long beganNanos;
  private final CompletableFuture<Node> result = new CompletableFuture<>();
  private final SplittableRandom random = new SplittableRandom(new SecureRandom().nextLong());
  private final Loops loops;
  private final NodeParts parts;
  private @Nullable NettyServer openLater;
  private boolean isFirstStart;

  NodeStart(NodeConfig config, NodeProgress progress, Clock clock) {
    this.config = config;
    this.bootstrapServers = config.quorum().bootstrapServers();
    this.progress = progress;
    this.clock = clock;
    this.beganNanos = clock.monotonicNanos();
    this.loops = new Loops(config.quorum().nodeId(), clock);
    this.parts =
        new NodeParts(loops, clock, config.replication().leadership().controlledShutdown());
  }

  CompletableFuture<Node> begin() {
    new Thread(this::run, "node-start@" + config.quorum().nodeId()).start();
    return result;
  }

  private void run() {
    try {
      Node node = startAll();
      if (!result.complete(node)) {
        node.stop();
        return;
      }
      LOG.info(
          "node ready, node={} cluster={} listeners={} millis={}",
          config.quorum().nodeId(),
          node.image().cluster().clusterId(),
          parts.bound(),
          TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - beganNanos));
      progress.ready(node);
      parts.jmx(JmxMetrics.register(config.quorum().nodeId(), parts.metrics()));
    } catch (Throwable e) {
      try {
        parts.stop();
      } catch (RuntimeException stopFailed) {
        e.addSuppressed(stopFailed);
      }
      result.completeExceptionally(e);
    }
  }

  private Node startAll() throws InterruptedException {
    config.warnings().forEach(LOG::warn);
    Exposure.warning(config).ifPresent(LOG::warn);
    // Before the first step, because that may be recorded in one of them.
    Node.checkDirectories(config);
    NodeSecurity security = new NodeSecurity(config, new AuditLog(clock), clock);
    security.start(loops, parts.metrics());
    DelayedProcessor processor = new DelayedProcessor();
    if (config.quorum().broker()) {
      step("binding ports");
      bind(processor, security);
    }
    step("checking data directories");
    DataDirectories directories =
        DataDirectories.open(config.storage().logDirs(), config.quorum().nodeId(), random);
    DataDirectories ofMetadata = metadataDirectory(directories);
    if (config.quorum().controller()) {
      // The quorum opens its log before the broker locks the directories.
      parts.lock(DataDirectories.lock(config.storage().metadataDir()));
    }
    isFirstStart = directories.clusterId() == null;
    List<VoterAddress> voters = currentVoters(security.trust());
    if (config.quorum().voters().isEmpty()) {
      config = config.withQuorum(config.quorum().withVoters(configured(voters)));
    }
    step("joining the metadata quorum");
    MetadataNode metadata =
        MetadataNode.start(
            MetadataSetup.of(
                config,
                voters,
                diskOf(ofMetadata),
                config.storage().metadataDir(),
                security.trust()),
            clock,
            this::onFatal);
    parts.metadata(metadata);
    if (!config.quorum().broker()) {
      awaitQuorum(metadata);
      joinCluster(metadata, directories, ofMetadata);
      return new Node(config, parts);
    }
    // The logs are recovered while the quorum elects its leader.
    step("opening logs");
    directories.noticeEmptied(random);
    BrokerSettings settings =
        new BrokerSettings(config.quorum().nodeId(), metadata.client()::image, config.settings());
    BrokerRuntime broker =
        BrokerRuntime.open(
            config,
            parts.network(),
            security.ofBrokerConnections(parts.bound()),
            directories,
            metadata.client(),
            settings,
            loops,
            clock,
            random);
    parts.broker(broker);
    broker.publishMetrics(parts.metrics());
    awaitQuorum(metadata);
    String cluster = joinCluster(metadata, directories, ofMetadata);
    step("registering");
    RegisterBroker registration =
        new RegisterBroker(
            config.quorum().nodeId(),
            Uuid.random(random),
            directories.directoryId(),
            config.quorum().rack().orElse(null),
            Advertised.endpoints(parts.bound(), config.listeners(), config.quorum()));
    if (isJoining(metadata.client(), directories.directoryId())) {
      AddressCheck.run(registration, metadata.client().image().cluster());
      await(broker.checkFileSettings(), "the settings of the other brokers");
    }
    broker.follow();
    processor.set(broker.dispatcher());
    register(metadata, registration, settings);
    if (directories.anyMissing()
        && await(broker.hasAllLogs(), "the replicas of this broker to open")) {
      directories.forgetMissing(cluster);
    }
    return new Node(config, parts);
  }

  /** The directory for the quorum's log has its own ids if it is not one of {@code log.dirs}. */
  private DataDirectories metadataDirectory(DataDirectories directories) {
    Path path = config.storage().metadataDir();
    return config.quorum().controller() && !config.storage().logDirs().contains(path)
        ? DataDirectories.open(List.of(path), config.quorum().nodeId(), random)
        : directories;
  }

  private io.millrace.metadata.quorum.QuorumConfig.Disk diskOf(DataDirectories directories) {
    return new io.millrace.metadata.quorum.QuorumConfig.Disk(
        directories.idOf(config.storage().metadataDir()),
        Objects.requireNonNullElse(directories.clusterId(), ""));
  }

  private String joinCluster(
      MetadataNode metadata, DataDirectories directories, DataDirectories ofMetadata)
      throws InterruptedException {
    String clusterId = awaitCluster(metadata);
    directories.joinCluster(clusterId);
    ofMetadata.joinCluster(clusterId);
    metadata.joined();
    rememberBootstrapServers();
    addInitialUsers(metadata.client());
    isFirstStart = false;
    return clusterId;
  }

  /** Before the listeners open, so that the first client can log in. */
  private void addInitialUsers(MetadataClient metadata) throws InterruptedException {
    List<InitialUser> users = new ArrayList<>(config.sasl().initialUsers());
    InitialUser.fromEnvironment(System.getenv()).ifPresent(users::add);
    for (InitialUser user : users) {
      Predicate<MetadataImage> applied =
          image -> image.credentials().setup().initialUsers().contains(user.entryId());
      if (!applied.test(metadata.image())) {
        AddInitialUser request =
            new AddInitialUser(
                user.entryId(), user.name(), user.credentials(), CredentialsImage.Setup.random());
        // After a restart the image can be behind, so only the controller knows if the entry is
        // new.
        var answer = metadata.send(request, TimeUnit.DAYS.toNanos(1));
        await(
            answer.thenCompose(done -> ImageWait.until(metadata, applied)),
            "the controller to confirm user " + user.name());
        if (answer.join().isOk()) {
          LOG.info("set the password of an initial user, user={}", user.name());
        }
      }
    }
  }

  private void rememberBootstrapServers() {
    Path directory = MetadataSetup.quorumDirectory(config.storage().metadataDir());
    try {
      KnownVoters.foundThrough(directory, bootstrapServers);
    } catch (IOException e) {
      LOG.warn(
          "cannot store the bootstrap servers, directory={} cause={}", directory, e.toString());
    }
  }

  /** The voters can have changed since the configuration was written. */
  private List<VoterAddress> currentVoters(@Nullable NodeTrust trust) throws InterruptedException {
    QuorumConfig quorum = config.quorum();
    Path directory = MetadataSetup.quorumDirectory(config.storage().metadataDir());
    List<VoterAddress> known;
    try {
      known = KnownVoters.readIfFoundThrough(directory, bootstrapServers);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot check the stored voters in " + directory, e);
    }
    if (quorum.voters().isEmpty()) {
      List<VoterAddress> members = RatisQuorum.rememberedVoters(directory);
      return members.isEmpty()
          ? findVoters(known, trust)
          : members.stream().map(voter -> Advertised.current(voter, config)).toList();
    }
    // For the same id, the configuration is newer: the address of a node can change.
    List<VoterAddress> voters = new ArrayList<>();
    quorum
        .voters()
        .forEach(one -> voters.add(new VoterAddress(one.nodeId(), one.host(), one.port())));
    for (VoterAddress one : known) {
      if (quorum.voters().stream().noneMatch(voter -> voter.nodeId() == one.nodeId())) {
        voters.add(one);
      }
    }
    if (!known.isEmpty() && !Set.copyOf(configured(known)).equals(Set.copyOf(quorum.voters()))) {
      LOG.info(
          "the metadata quorum's voters differ from controller.quorum.voters, node={} voters={}"
              + " configured={}",
          quorum.nodeId(),
          known,
          quorum.voters());
    }
    return voters;
  }

  private static List<QuorumConfig.Voter> configured(List<VoterAddress> voters) {
    return voters.stream()
        .map(voter -> new QuorumConfig.Voter(voter.nodeId(), voter.host(), voter.port()))
        .toList();
  }

  /**
   * Finds the voters if the configuration has only their addresses.
   *
   * @param known the voters when this node last ran
   */
  private List<VoterAddress> findVoters(List<VoterAddress> known, @Nullable NodeTrust trust)
      throws InterruptedException {
    QuorumConfig quorum = config.quorum();
    Set<InetSocketAddress> servers = new LinkedHashSet<>(quorum.bootstrapServers());
    known.forEach(
        voter -> servers.add(InetSocketAddress.createUnresolved(voter.host(), voter.port())));
    step("finding the voters");
    try (VoterSearch search =
        VoterSearch.start(
            quorum.nodeId(),
            MetadataSetup.bindAddress(config),
            List.copyOf(servers),
            trust,
            clock)) {
      List<VoterAddress> voters = awaitVoters(search);
      LOG.info("found the voters, node={} voters={}", quorum.nodeId(), voters);
      return voters;
    }
  }

  private List<VoterAddress> awaitVoters(VoterSearch search) throws InterruptedException {
    String said = "";
    Set<InetSocketAddress> strangers = Set.of();
    while (true) {
      if (!search.strangers().equals(strangers)) {
        strangers = search.strangers();
        refuseClientPorts(strangers);
      }
      try {
        return search.found().get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (result.isDone()) {
          throw new NodeStartException("the start was cancelled while looking for the voters");
        }
        String news = search.waitingFor();
        if (!news.equals(said) && clock.monotonicNanos() - beganNanos > SILENT_NANOS) {
          said = news;
          String text =
              "the controllers in controller.quorum.bootstrap.servers (all of them, when a cluster"
                  + " starts for the first time): "
                  + news;
          LOG.info("waiting for {}, node={}", text, config.quorum().nodeId());
          progress.waiting(text, true);
        }
      } catch (ExecutionException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        throw cause instanceof BindException
            ? controllerPortTaken(cause)
            : new NodeStartException(String.valueOf(cause.getMessage()), cause);
      }
    }
  }

  /** Brokers know the ports of their controllers. */
  private static void refuseClientPorts(Set<InetSocketAddress> strangers) {
    for (InetSocketAddress stranger : strangers) {
      List<String> controllers = ControllerPorts.behind(stranger);
      if (!controllers.isEmpty()) {
        throw new NodeStartException(
            "controller.quorum.bootstrap.servers has "
                + stranger.getHostString()
                + ":"
                + stranger.getPort()
                + ", which is a port for clients. Set it to the controllers: "
                + String.join(",", controllers));
      }
    }
  }

  private NodeStartException controllerPortTaken(Throwable cause) {
    return new NodeStartException(
        "cannot listen on "
            + config.quorum().controllerBind().orElseThrow()
            + ": "
            + cause.getMessage(),
        "Is another node or Kafka running here? To use another port, set a CONTROLLER listener and"
            + " controller.quorum.voters.",
        cause);
  }

  private void bind(RequestProcessor processor, NodeSecurity security) {

    Logins logins =
        new Logins(
            config.quorum().nodeId(),
            config.sasl(),
            () -> parts.metadata().client().image().credentials(),
            new AuditLog(clock),
            parts.metrics(),
            clock);
    NettyServer server =
        new NettyServer(
            config.quorum().nodeId(), config.network(), processor, logins, parts.metrics(), clock);
    parts.server(server);
    List<Endpoint> bound = new ArrayList<>();
    try {
      for (Endpoint listener : config.listeners().client()) {
        bound.add(server.bind(listener, security.listener(listener.listener())));
      }
    } catch (PortTakenException e) {
      throw new NodeStartException(
          String.valueOf(e.getMessage()),
          "Is another node or Kafka running here? To use another port, set listeners.",
          e);
    }
    parts.bound(bound);
    AuthorityConfig.directory(config)
        .ifPresent(
            directory ->
                server.acceptJoins(new JoinService(directory, new AuditLog(clock), clock)));
    openLater = server;
  }

  private void awaitQuorum(MetadataNode metadata) throws InterruptedException {
    try {
      await(
          metadata.started(),
          config.quorum().voters().size() > 1
              ? "the voters (all of them, when a cluster starts for the first time)"
              : "the quorum to start");
    } catch (NodeStartException e) {
      if (e.getCause() instanceof BindException) {
        throw controllerPortTaken(e);
      }
      throw e;
    }
  }

  private String awaitCluster(MetadataNode metadata) throws InterruptedException {
    MetadataImage image =
        await(
            ImageWait.until(metadata.client(), seen -> seen.cluster().clusterId() != null),
            "a majority of the voters");
    return Objects.requireNonNull(image.cluster().clusterId());
  }

  /** Whether this node joins as a broker with new data directories. */
  private boolean isJoining(MetadataClient metadata, Uuid directoryId) throws InterruptedException {
    int id = config.quorum().nodeId();
    BooleanSupplier isKnown =
        () -> {
          BrokerImage self = metadata.image().cluster().broker(id);
          return self != null && self.directory().equals(directoryId);
        };
    if (isKnown.getAsBoolean()
        || config.quorum().voters().stream().anyMatch(voter -> voter.nodeId() == id)) {
      return false;
    }
    // The image may be old. Any call to the controller waits for its revision.
    await(metadata.describeQuorum().handle((status, failure) -> true), "the controller");
    return !isKnown.getAsBoolean();
  }

  private void register(MetadataNode metadata, RegisterBroker registration, BrokerSettings settings)
      throws InterruptedException {
    long epoch =
        await(metadata.client().register(registration), "the controller to register this broker");
    parts.registered();
    // An image from before the registration may be old, with ACLs and users that are gone.
    await(
        ImageWait.until(metadata.client(), image -> image.revision() >= epoch),
        "the newest metadata");
    if (openLater != null) {
      Quotas quotas = openLater.quotas();
      metadata.client().addListener((delta, image) -> quotas.update(image.configs()));
      openLater.open(() -> settings.get(DynamicBrokerConfigs.MAX_CONNECTIONS));
    }
    await(
        ImageWait.until(metadata.client(), image -> isActive(image.cluster(), epoch)),
        "the controller to unfence this broker");
  }

  private boolean isActive(ClusterImage cluster, long epoch) {
    BrokerImage self = cluster.broker(config.quorum().nodeId());
    return self != null && self.epoch() >= epoch && self.isActive();
  }

  private void onFatal(String what, @Nullable Throwable cause) {
    LOG.error("the metadata quorum cannot continue, stopping the process: {}", what, cause);
    // A voter without its disk would acknowledge entries that it cannot keep.
    Runtime.getRuntime().halt(FATAL_EXIT);
  }

  private void step(String what) {
    LOG.debug("start step, node={} step={}", config.quorum().nodeId(), what);
    progress.step(what);
  }

  private <T> T await(CompletableFuture<T> future, String forWhat) throws InterruptedException {
    StartWait wait = new StartWait(forWhat, clock.monotonicNanos());
    while (true) {
      try {
        return future.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (result.isDone()) {
          throw new NodeStartException("the start was cancelled while waiting for " + forWhat);
        }
        String news = wait.poll(clock.monotonicNanos(), parts.metadata()::surveyVoters);
        if (news != null) {
          LOG.info("waiting for {}, node={}", news, config.quorum().nodeId());
          progress.waiting(news, isFirstStart || wait.lacksMajority());
        }
      } catch (ExecutionException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        if (cause instanceof NodeStartException known) {
          throw known;
        }
        throw new NodeStartException(String.valueOf(cause.getMessage()), cause);
      }
    }
  }

  /** A placeholder until the handlers exist. Ports are bound before that and opened afterwards. */
  private static final class DelayedProcessor implements RequestProcessor {
    private volatile @Nullable RequestProcessor target;

    void set(RequestProcessor processor) {
      target = processor;
    }

    @Override
    public boolean accepts(ApiKey apiKey, short version) {
      RequestProcessor now = target;
      return now != null && now.accepts(apiKey, version);
    }

    @Override
    public Permissions permissionsOf(RequestContext context) {
      return Objects.requireNonNull(target).permissionsOf(context);
    }

    @Override
    public CompletableFuture<Reply> process(RequestContext context, RequestMessage request) {
      return Objects.requireNonNull(target).process(context, request);
    }
  }
}
