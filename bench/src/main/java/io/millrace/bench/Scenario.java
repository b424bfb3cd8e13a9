package io.millrace.bench;

import io.millrace.bench.cluster.Needs;
import io.millrace.bench.workload.BusiestThreads;
import io.millrace.bench.workload.CleanRestart;
import io.millrace.bench.workload.ColdRead;
import io.millrace.bench.workload.Commits;
import io.millrace.bench.workload.Compaction;
import io.millrace.bench.workload.Connections;
import io.millrace.bench.workload.Consume;
import io.millrace.bench.workload.CreateTopics;
import io.millrace.bench.workload.DiskLimit;
import io.millrace.bench.workload.Failover;
import io.millrace.bench.workload.FirstStart;
import io.millrace.bench.workload.Flow;
import io.millrace.bench.workload.Flow.Trait;
import io.millrace.bench.workload.Idle;
import io.millrace.bench.workload.IdleCpu;
import io.millrace.bench.workload.IdlePartitions;
import io.millrace.bench.workload.Latency;
import io.millrace.bench.workload.Move;
import io.millrace.bench.workload.OnLimitedDisk;
import io.millrace.bench.workload.Produce;
import io.millrace.bench.workload.Receive;
import io.millrace.bench.workload.SickNode;
import io.millrace.bench.workload.SmallRequests;
import io.millrace.bench.workload.Transactions;
import io.millrace.bench.workload.Workload;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A workload on a number of nodes. By default, each node has a replica of each partition.
 *
 * @param delayMillis the round trip between the nodes; null on loopback
 */
public record Scenario(String name, int nodes, Workload workload, @Nullable Integer delayMillis) {
  /** Consecutive scenarios share their clusters, so those that leave nodes cold come last. */
  static final List<Scenario> ALL =
      List.of(
          new Scenario("produce-100b-rf1", 1, new Produce(100)),
          new Scenario("consume-100b-rf1", 1, new Consume(100)),
          new Scenario("keyed-rf1", 1, Flow.KEYED),
          new Scenario("small-requests-rf1", 1, new SmallRequests()),
          new Scenario("latency-rf1", 1, new Latency()),
          new Scenario("start", 1, new FirstStart()),
          new Scenario("restart-3000", 1, new CleanRestart(3000)),
          new Scenario("fetch-32-processors", 2, new BusiestThreads()),
          new Scenario("idle", 3, new Idle()),
          new Scenario("keyed", 3, Flow.KEYED),
          new Scenario("keyed-flush", 3, Flow.KEYED.with(Trait.FLUSH)),
          new Scenario("keyed-unreplicated", 3, Flow.KEYED.with(Trait.UNREPLICATED)),
          new Scenario("steady", 3, Flow.STEADY),
          new Scenario("steady-flush", 3, Flow.STEADY.with(Trait.FLUSH)),
          new Scenario("bulk", 3, Flow.BULK),
          new Scenario("disk", 3, new DiskLimit()),
          new Scenario("bulk-flush", 3, Flow.BULK.with(Trait.FLUSH)),
          new Scenario("bulk-no-flush", 3, Flow.BULK.with(Trait.NO_FLUSH)),
          new Scenario("wide", 3, Flow.WIDE),
          new Scenario("tiny", 3, Flow.TINY),
          new Scenario("tiny-unreplicated", 3, Flow.TINY.with(Trait.UNREPLICATED)),
          new Scenario("acks1", 3, Flow.ACKS_1),
          new Scenario("zstd", 3, Flow.ZSTD),
          new Scenario("produce-1k-rf3", 3, new Produce(1024)),
          new Scenario("consume-1k-rf3", 3, new Consume(1024)),
          new Scenario("latency-rf3", 3, new Latency()),
          new Scenario("cold-read", 3, ColdRead.LIGHT),
          new Scenario("connections", 3, new Connections(1000)),
          new Scenario("compaction", 3, new Compaction()),
          new Scenario("bulk-tls", 3, Flow.BULK.with(Trait.TLS)),
          new Scenario("idle-300", 3, new IdleCpu(300)),
          new Scenario("commits", 3, new Commits()),
          new Scenario("transactions", 3, new Transactions()),
          new Scenario("queue", 3, new Receive()),
          new Scenario("move-under-load", 3, Move.UNDER_LOAD),
          new Scenario("move-steady", 3, Move.STEADY),
          new Scenario("move-trickle", 3, Move.TRICKLE),
          new Scenario("move-idle", 3, Move.IDLE),
          new Scenario("create-topics", 3, new CreateTopics()),
          new Scenario("frozen-follower", 3, SickNode.FROZEN_FOLLOWER),
          new Scenario("frozen-controller", 3, SickNode.FROZEN_CONTROLLER),
          new Scenario("stutter", 3, SickNode.STUTTER),
          new Scenario("stop-leader", 3, Failover.STOP),
          new Scenario("kill-leader", 3, Failover.KILL),
          new Scenario("stop-leader-3000", 3, new IdlePartitions(3000, Failover.STOP)),
          limited("keyed", Flow.KEYED),
          limited("keyed-8", Flow.KEYED.with(Trait.EIGHT_PRODUCERS)),
          limited("keyed-no-flush", Flow.KEYED.with(Trait.NO_FLUSH)),
          limited("keyed-flush", Flow.KEYED.with(Trait.FLUSH)),
          limited("bulk", Flow.BULK),
          limited("replay", ColdRead.BUSY),
          new Scenario("limited-replay-4m", 1, new OnLimitedDisk(ColdRead.BUSY, 4096)));

  public Scenario(String name, int nodes, Workload workload) {
    this(name, nodes, workload, null);
  }

  private static Scenario limited(String name, Workload workload) {
    return new Scenario("limited-" + name, 1, new OnLimitedDisk(workload));
  }

  boolean hasLimitedDisks() {
    return workload.needs().contains(Needs.LIMITED_DISK);
  }

  Scenario withDelay(int millis) {
    return new Scenario("%s, %d ms apart".formatted(name, millis), nodes, workload, millis);
  }

  /** For the help. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return ALL.stream().map(Scenario::name).iterator();
    }
  }
}
