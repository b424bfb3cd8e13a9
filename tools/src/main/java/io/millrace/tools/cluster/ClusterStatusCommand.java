package io.millrace.tools.cluster;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.ClusterDescription;
import io.millrace.client.LogDirectory;
import io.millrace.client.PartitionDescription;
import io.millrace.client.QuorumDescription;
import io.millrace.client.TopicDescription;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.ListedTopics;
import io.millrace.tools.output.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace cluster status}: shows whether the cluster is healthy, and what is wrong. */
@Command(
    name = "status",
    aliases = {"info", "health"},
    description = "Shows the metadata quorum, the brokers, and partitions with problems.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace cluster status",
      "  millrace cluster status --wait-s 60       after restarting a node",
      "  millrace cluster status --json | jq .leaderless",
      "",
      "CHECKED is the progress of the background check that reads all stored records to find"
          + " damaged ones.",
      "Exits with 0 if the cluster is healthy: all voters, brokers and disks work, and every"
          + " partition has a leader and all replicas in sync.",
      "Exits with 4 otherwise."
    })
final class ClusterStatusCommand implements Callable<Integer> {

  private static final int PARTITIONS_SHOWN = 20;
  private static final long DISKS_WAIT_MS = 3_000;
  private static final long PAUSE_MS = 500;

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Option(
      names = "--all",
      description =
          "List all partitions with problems, not only the first " + PARTITIONS_SHOWN + ".")
  private boolean all;

  @Option(
      names = "--wait-s",
      paramLabel = "S",
      defaultValue = "0",
      description =
          "Wait until the cluster is healthy, for at most this many seconds. Default: ${DEFAULT-VALUE}.")
  private long waitSeconds;

  /** A partition without a leader, or with too few in-sync replicas. */
  private record Troubled(String topic, PartitionDescription partition) {
    String state() {
      return partition.hasLeader() ? "under-replicated" : "no leader";
    }
  }

  /** A snapshot of the cluster's state. */
  private record Look(
      ClusterDescription cluster,
      QuorumDescription quorum,
      DiskReport disks,
      Map<Integer, Load> loads,
      int topics,
      int partitions,
      List<Troubled> leaderless,
      List<Troubled> underReplicated) {

    boolean isHealthy() {
      return leaderless.isEmpty()
          && underReplicated.isEmpty()
          && cluster.brokers().stream().noneMatch(BrokerInfo::fenced)
          && quorum.voters().stream().allMatch(quorum::isAlive)
          && disks.allWell();
    }

    boolean votersAnsweredWithin(long millis) {
      return quorum.voters().stream().allMatch(voter -> quorum.hasAnsweredWithin(voter, millis));
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
    while (true) {
      try {
        return report(deadline);
      } catch (CommandFailure failure) { // the nodes may still be starting
        if (failure.exitCode() != ExitCode.UNREACHABLE || System.nanoTime() >= deadline) {
          throw failure;
        }
        Thread.sleep(PAUSE_MS);
      }
    }
  }

  private int report(long deadline) throws InterruptedException {
    try (Admin admin = cluster.admin()) {
      Look look = awaitHealth(admin, deadline);
      if (console.json()) {
        console.printJson(json(look));
      } else {
        print(look);
      }
      return look.isHealthy() ? ExitCode.OK : ExitCode.NOT_HEALTHY;
    }
  }

  /**
   * Returns the first healthy state, or the state at the deadline. Each voter must answer during
   * the wait: one that was stopped just before still looks alive, and if its disk was replaced, the
   * node that runs now cannot vote yet.
   */
  private Look awaitHealth(Admin admin, long deadline) throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      Look look = look(admin);
      if ((look.isHealthy() && look.votersAnsweredWithin(waitedMs))
          || System.nanoTime() >= deadline) {
        return look;
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  private Look look(Admin admin) {
    ClusterDescription description = cluster.await(admin.describeCluster());
    QuorumDescription quorum = cluster.await(admin.describeQuorum());
    List<TopicDescription> topics = describeAll(admin);
    List<Troubled> leaderless = new ArrayList<>();
    List<Troubled> underReplicated = new ArrayList<>();
    Map<Integer, Load> loads = new TreeMap<>();
    int partitions = 0;
    for (TopicDescription topic : topics) {
      for (PartitionDescription partition : topic.partitions()) {
        partitions++;
        count(loads, partition);
        if (!partition.hasLeader()) {
          leaderless.add(new Troubled(topic.name(), partition));
        } else if (partition.isUnderReplicated()) {
          underReplicated.add(new Troubled(topic.name(), partition));
        }
      }
    }
    return new Look(
        description,
        quorum,
        disks(admin, description),
        loads,
        topics.size(),
        partitions,
        leaderless,
        underReplicated);
  }

  /** The log directories of all brokers that answer in time. */
  private DiskReport disks(Admin admin, ClusterDescription description) {
    Map<Integer, List<LogDirectory>> disks = new TreeMap<>();
    admin
        .describeLogDirectories(
            description.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerInfo::id)
                .toList())
        .forEach(
            (broker, answer) ->
                disks.put(
                    broker,
                    cluster.await(
                        answer
                            .completeOnTimeout(List.of(), DISKS_WAIT_MS, TimeUnit.MILLISECONDS)
                            .exceptionally(failure -> List.of()))));
    return new DiskReport(disks);
  }

  /** Internal topics come last, so that their many partitions do not hide the others. */
  private List<TopicDescription> describeAll(Admin admin) {
    return ListedTopics.all(cluster, admin).stream()
        .sorted(Comparator.comparing(TopicDescription::internal))
        .toList();
  }

  /** The number of partitions that a broker leads, and of its replicas. */
  private record Load(int leaders, int replicas) {
    Load plus(Load other) {
      return new Load(leaders + other.leaders, replicas + other.replicas);
    }
  }

  private static void count(Map<Integer, Load> loads, PartitionDescription partition) {
    for (int replica : partition.replicas()) {
      loads.merge(replica, new Load(replica == partition.leader() ? 1 : 0, 1), Load::plus);
    }
  }

  private void print(Look look) {
    QuorumDescription quorum = look.quorum();
    console.say(
        "Cluster "
            + look.cluster().clusterId()
            + ", controller "
            + name(quorum.leaderId())
            + ", term "
            + quorum.leaderEpoch());
    console.say("");
    Table voters = new Table(">VOTER", "ROLE", ">LAST INDEX", ">LAG");
    for (QuorumDescription.Replica voter : quorum.voters()) {
      voters.row(
          voter.id(),
          role(quorum, voter),
          voter.logEndOffset() < 0 ? "unknown" : voter.logEndOffset(),
          voter.logEndOffset() < 0 ? "unknown" : quorum.lag(voter));
    }
    console.print(voters);
    console.say("");
    Table brokers =
        new Table(
            ">BROKER", "ADDRESS", "RACK", "STATE", "DISKS", ">CHECKED", ">LEADERS", ">REPLICAS");
    for (BrokerInfo broker : look.cluster().brokers()) {
      Load load = look.loads().getOrDefault(broker.id(), new Load(0, 0));
      brokers.row(
          broker.id(),
          broker.address(),
          broker.rack() == null ? "-" : broker.rack(),
          broker.state(),
          look.disks().of(broker.id()),
          percent(look.disks().scrubPercent(broker.id())),
          load.leaders(),
          load.replicas());
    }
    console.print(brokers);
    look.disks().advice().forEach(console::say);
    console.say("");
    console.say(
        look.topics()
            + (look.topics() == 1 ? " topic, " : " topics, ")
            + look.partitions()
            + (look.partitions() == 1 ? " partition: " : " partitions: ")
            + look.leaderless().size()
            + " without a leader, "
            + look.underReplicated().size()
            + " under-replicated");
    List<Troubled> troubled = new ArrayList<>(look.leaderless());
    troubled.addAll(look.underReplicated());
    if (!troubled.isEmpty()) {
      Table table =
          new Table("TOPIC", ">PARTITION", "STATE", ">LEADER", "REPLICAS", "IN SYNC", "OFFLINE");
      int shown = all ? troubled.size() : Math.min(troubled.size(), PARTITIONS_SHOWN);
      for (Troubled one : troubled.subList(0, shown)) {
        table.row(
            one.topic(),
            one.partition().partition(),
            one.state(),
            name(one.partition().leader()),
            one.partition().replicas(),
            one.partition().inSyncReplicas(),
            one.partition().offlineReplicas());
      }
      console.print(table);
      if (shown < troubled.size()) {
        console.say("and " + (troubled.size() - shown) + " more; use --all to list them");
      }
    }
  }

  private static String role(QuorumDescription quorum, QuorumDescription.Replica voter) {
    if (voter.id() == quorum.leaderId()) {
      return "leader";
    }
    return quorum.isAlive(voter) ? "follower" : "dead";
  }

  private static String percent(int value) {
    return value < 0 ? "-" : value + "%";
  }

  private static String name(int node) {
    return node < 0 ? "none" : Integer.toString(node);
  }

  private static Map<String, Object> json(Look look) {
    QuorumDescription quorum = look.quorum();
    Map<String, Object> status = new LinkedHashMap<>();
    status.put("clusterId", look.cluster().clusterId());
    status.put("controller", quorum.leaderId());
    status.put("term", quorum.leaderEpoch());
    List<Map<String, Object>> voters = new ArrayList<>();
    for (QuorumDescription.Replica voter : quorum.voters()) {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("id", voter.id());
      one.put("leader", voter.id() == quorum.leaderId());
      one.put("alive", quorum.isAlive(voter));
      one.put("lastIndex", voter.logEndOffset());
      one.put("lag", quorum.lag(voter));
      voters.add(one);
    }
    status.put("voters", voters);
    List<Map<String, Object>> brokers = new ArrayList<>();
    for (BrokerInfo broker : look.cluster().brokers()) {
      Load load = look.loads().getOrDefault(broker.id(), new Load(0, 0));
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("id", broker.id());
      one.put("host", broker.host());
      one.put("port", broker.port());
      one.put("rack", broker.rack());
      one.put("fenced", broker.fenced());
      one.put("condition", broker.condition().toString());
      one.put("failedDirectories", look.disks().paths(broker.id(), false));
      one.put("fullDirectories", look.disks().paths(broker.id(), true));
      one.put("scrubPercent", look.disks().scrubPercent(broker.id()));
      one.put("leaders", load.leaders());
      one.put("replicas", load.replicas());
      brokers.add(one);
    }
    status.put("brokers", brokers);
    status.put("topics", look.topics());
    status.put("partitions", look.partitions());
    status.put("leaderless", troubledJson(look.leaderless()));
    status.put("underReplicated", troubledJson(look.underReplicated()));
    return status;
  }

  private static List<Map<String, Object>> troubledJson(List<Troubled> troubled) {
    List<Map<String, Object>> list = new ArrayList<>();
    for (Troubled one : troubled) {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("topic", one.topic());
      entry.put("partition", one.partition().partition());
      entry.put("leader", one.partition().leader());
      entry.put("replicas", one.partition().replicas());
      entry.put("inSyncReplicas", one.partition().inSyncReplicas());
      entry.put("offlineReplicas", one.partition().offlineReplicas());
      list.add(entry);
    }
    return list;
  }
}
