package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Creates 100 topics with one partition, one after the other, and waits until the last one answers.
 */
public final class CreateTopics implements Workload {
  private static final int TOPICS = 100;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    String prefix = "topic-" + UUID.randomUUID() + "-";
    Meter meter = new Meter(cluster);
    for (int i = 1; i < TOPICS; i++) {
      cluster
          .clients()
          .admin()
          .createTopics(List.of(new NewTopic(prefix + i, 1, (short) cluster.size())))
          .all()
          .get();
    }
    cluster.clients().createOnce(prefix + TOPICS, 1, cluster.size());
    return meter.ofCount("topic", TOPICS);
  }

  @Override
  public boolean leavesPartitions() {
    return true;
  }
}
