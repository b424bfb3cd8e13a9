package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Needs;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Runs a workload on nodes that each have a {@link Needs#LIMITED_DISK}. The result is meant to show
 * the disk's limit, so it is void if the processors were the limit instead.
 */
public record OnLimitedDisk(Workload workload, int readAheadKib) implements Workload {
  private static final int KERNEL_READ_AHEAD_KIB = 128;
  private static final int MIN_IDLE_PERCENT = 15;

  public OnLimitedDisk(Workload workload) {
    this(workload, KERNEL_READ_AHEAD_KIB);
  }

  /** An open file keeps its read-ahead, so the value is set before the workload's topics exist. */
  @Override
  public void prepare(Cluster cluster) throws Exception {
    cluster.setReadAhead(readAheadKib);
    workload.prepare(cluster);
  }

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    List<Figure> figures = new ArrayList<>(workload.run(cluster, length));
    boolean wasBusy =
        figures.stream()
            .anyMatch(one -> one.title().equals(Meter.IDLE_CPU) && one.value() < MIN_IDLE_PERCENT);
    figures.add(
        Figure.voidIf(wasBusy, "the processors were less than " + MIN_IDLE_PERCENT + " % idle"));
    return figures;
  }

  @Override
  public boolean isSustained() {
    return workload.isSustained();
  }

  @Override
  public Set<Needs> needs() {
    return Set.of(Needs.LIMITED_DISK);
  }
}
