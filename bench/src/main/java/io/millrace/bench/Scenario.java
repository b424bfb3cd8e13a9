package io.millrace.bench;

import io.millrace.bench.cluster.Needs;
import io.millrace.bench.workload.BusiestThreads;
import io.millrace.bench.workload.CleanRestart;
import io.millrace.bench.workload.ColdRead;
import io.millrace.bench.workload.Content;
import io.millrace.bench.workload.DiskLimit;
import io.millrace.bench.workload.Failover;
import io.millrace.bench.workload.Flow;
import io.millrace.bench.workload.Flow.Trait;
import io.millrace.bench.workload.Idle;
import io.millrace.bench.workload.IdleCpu;
import io.millrace.bench.workload.Move;
import io.millrace.bench.workload.OnLimitedDisk;
import io.millrace.bench.workload.QueueDrain;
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
          new Scenario("restart-3000", 1, new CleanRestart(3000)),
          new Scenario("fetch-32-processors", 2, new BusiestThreads()),
          new Scenario("idle", 3, new Idle()),
          new Scenario("keyed", 3, Flow.KEYED),
          new Scenario("keyed-flush", 3, Flow.KEYED.with(Trait.FLUSH)),
          new Scenario("steady", 3, Flow.STEADY),
          new Scenario("steady-flush", 3, Flow.STEADY.with(Trait.FLUSH)),
          new Scenario("bulk", 3, Flow.BULK),
          new Scenario("disk", 3, new DiskLimit()),
          new Scenario("bulk-flush", 3, Flow.BULK.with(Trait.FLUSH)),
          new Scenario("bulk-no-flush", 3, Flow.BULK.with(Trait.NO_FLUSH)),
          new Scenario("zstd", 3, Flow.ZSTD),
          new Scenario("queue", 3, new QueueDrain()),
          new Scenario("bulk-tls", 3, Flow.BULK.with(Trait.TLS)),
          new Scenario("idle-300", 3, new IdleCpu(300)),
          new Scenario("move-steady", 3, new Move()),
          new Scenario("kill-leader", 3, new Failover()),
          limited("keyed", Flow.KEYED),
          limited("keyed-json", Flow.KEYED.with(Content.JSON)),
          limited("keyed-random", Flow.KEYED.with(Content.RANDOM)),
          limited("keyed-8", Flow.KEYED.with(Trait.EIGHT_PRODUCERS)),
          limited("keyed-no-flush", Flow.KEYED.with(Trait.NO_FLUSH)),
          limited("keyed-flush", Flow.KEYED.with(Trait.FLUSH)),
          limited("bulk", Flow.BULK),
          limited("replay", new ColdRead(Content.LETTERS)),
          limited("replay-json", new ColdRead(Content.JSON)),
          new Scenario(
              "limited-replay-4m", 1, new OnLimitedDisk(new ColdRead(Content.LETTERS), 4096)));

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
