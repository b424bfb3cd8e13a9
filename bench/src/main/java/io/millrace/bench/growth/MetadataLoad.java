package io.millrace.bench.growth;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Changes the metadata as often in half an hour as a busy cluster does in weeks. That fills what is
 * limited by number: the quorum's log, the last revisions, and the list of erased topics. Its
 * "records" are the values of a config.
 */
final class MetadataLoad implements Load {
  private static final String PREFIX = "empty-";
  private static final String KEY = "retention.bytes";
  private static final int CHANGES = 100;
  private static final int TOPICS = 10;

  /**
   * A deleted topic keeps its files for a while. Without a fixed pace, their number would follow
   * the speed of the machine, which can look like a leak or hide one.
   */
  private static final long TOPICS_INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

  private final Admin admin;
  private final ConfigResource changed;
  private long topicsDueNanos = System.nanoTime();
  private int topics;
  private int settled;

  /** The topic must stay empty, because its retention changes. */
  MetadataLoad(NumberedTopic idle) {
    this.admin = idle.clients().admin();
    this.changed = new ConfigResource(ConfigResource.Type.TOPIC, idle.name());
  }

  @Override
  public void write(Receipts receipts) throws Exception {
    for (int number : receipts.issue(CHANGES)) {
      var change =
          new AlterConfigOp(
              new ConfigEntry(KEY, Integer.toString(number)), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(changed, List.of(change))).all().get();
      receipts.acknowledge(number);
    }
    long late = System.nanoTime() - topicsDueNanos;
    if (late >= 0) {
      topicsDueNanos += Math.max(TOPICS_INTERVAL_NANOS, late); // no burst after a stall
      replaceTopics();
    }
  }

  private void replaceTopics() throws InterruptedException, ExecutionException {
    var old = admin.listTopics().names().get().stream().filter(name -> name.startsWith(PREFIX));
    admin.deleteTopics(old.toList()).all().get();
    topics += TOPICS;
    admin
        .createTopics(
            IntStream.range(topics - TOPICS, topics)
                .mapToObj(number -> new NewTopic(PREFIX + number, 1, (short) 3))
                .toList())
        .all()
        .get();
  }

  @Override
  public void check(Receipts receipts) throws Exception {
    var config =
        Objects.requireNonNull(admin.describeConfigs(List.of(changed)).all().get().get(changed));
    for (int latest = Integer.parseInt(config.get(KEY).value()); settled <= latest; settled++) {
      receipts.settle(settled);
    }
  }

  @Override
  public void close() {}
}
