package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Needs;
import io.millrace.bench.cluster.ThreadTimes;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * One node leads all partitions, and another one follows. A small machine cannot show the rate of
 * large servers, but a thread that needs half a CPU second for a GB limits them to 2 GB/s.
 */
public final class BusiestThreads implements Workload {
  private static final String TOPIC = "one-leader";
  private static final int LEADER = 1;
  private static final int FOLLOWER = 2;
  private static final int PARTITIONS = 32;
  private static final int RECORD_BYTES = 1024;

  /** Millrace's name and Kafka's. The follower's network threads have no producer to serve. */
  private static final String FETCHING_THREADS = "(network|ReplicaFetcher).*";

  @Override
  public Set<Needs> needs() {
    return Set.of(Needs.MANY_PROCESSORS);
  }

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    createOnce(cluster.clients().admin());
    var payload = new Payload(RECORD_BYTES);
    try (var sender = new Sender(cluster, Sender.FULL_BATCHES)) {
      // The first write to a log is not part of the load.
      for (int partition = 0; partition < PARTITIONS; partition++) {
        sender.send(new ProducerRecord<>(TOPIC, partition, null, payload.value(partition)));
      }
      sender.flush();
      ThreadTimes before = followerTimes(cluster);
      Meter meter = new Meter(cluster);
      long sent = 0;
      for (; sent % 256 != 0 || meter.isWithin(length); sent++) {
        int partition = (int) (sent % PARTITIONS);
        sender.send(new ProducerRecord<>(TOPIC, partition, null, payload.value(sent)));
      }
      sender.flush();
      ThreadTimes after = followerTimes(cluster);
      long bytes = sent * RECORD_BYTES;
      return meter.withNotes(
          Figure.cost(
              "busiest fetching thread CPU-s/GB",
              after.mostSecondsSince(before, FETCHING_THREADS) * 1e9 / bytes),
          Figure.cost(
              "follower's busiest thread CPU-s/GB",
              after.mostSecondsSince(before, ".*") * 1e9 / bytes),
          meter.cpuPerByte(bytes));
    }
  }

  private static ThreadTimes followerTimes(Cluster cluster) throws IOException {
    return ThreadTimes.of(List.of(cluster.process(FOLLOWER).toHandle()));
  }

  private static void createOnce(Admin admin) throws Exception {
    if (!admin.listTopics().names().get().contains(TOPIC)) {
      Map<Integer, List<Integer>> replicas = new HashMap<>();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        replicas.put(partition, List.of(LEADER, FOLLOWER));
      }
      admin.createTopics(List.of(new NewTopic(TOPIC, replicas))).all().get();
    }
  }
}
