package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Sixteen groups, each with one offset commit in flight. */
public final class Commits implements Workload {
  private static final TopicPartition PARTITION = new TopicPartition("commits", 0);

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    cluster.clients().createOnce(PARTITION.topic(), 1, cluster.size());
    Meter meter = new Meter(cluster);
    return meter.ofCount(
        "commit", Parallel.sum(16, group -> commit(cluster, group, meter, length)));
  }

  private static long commit(Cluster cluster, int group, Meter meter, Duration length) {
    try (var consumer =
        cluster
            .clients()
            .consumer(Map.of("group.id", "commits-" + group, "enable.auto.commit", false))) {
      long commits = 0;
      while (meter.isWithin(length)) {
        consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(commits++)));
      }
      return commits;
    }
  }
}
