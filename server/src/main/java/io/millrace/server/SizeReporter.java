package io.millrace.server;

import io.millrace.concurrent.EventLoop;
import io.millrace.log.TopicPartitionId;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.ReportSizes;
import io.millrace.protocol.Uuid;
import io.millrace.replication.PartitionRegistry;
import io.millrace.replication.ReplicatedPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically reports the sizes of the partitions that this broker leads to the controller, so
 * that the cluster also balances by size. A lost report is replaced by the next one.
 */
final class SizeReporter {
  private static final Logger LOG = LoggerFactory.getLogger(SizeReporter.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final int nodeId;
  private final MetadataClient metadata;
  private final PartitionRegistry registry;
  private final EventLoop loop;
  private volatile boolean stopped;

  /**
   * @param loop runs the reports
   */
  SizeReporter(int nodeId, MetadataClient metadata, PartitionRegistry registry, EventLoop loop) {
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.registry = registry;
    this.loop = loop;
  }

  /** Starts reporting. Any thread. */
  void start() {
    loop.schedule(this::report, INTERVAL_NANOS / 10);
  }

  /** Stops reporting. Any thread. */
  void stop() {
    stopped = true;
  }

  private void report() {
    if (stopped) {
      return;
    }
    loop.schedule(this::report, INTERVAL_NANOS);
    long epoch = metadata.brokerEpoch();
    if (epoch < 0 || metadata.image().cluster().brokers().size() < 2) {
      return;
    }
    metadata
        .send(new ReportSizes(nodeId, epoch, sizes()), INTERVAL_NANOS / 2)
        .whenComplete(
            (answer, failure) -> {
              if (failure != null) {
                LOG.debug("the sizes of partitions were not reported", failure);
              }
            });
  }

  private Map<Uuid, Map<Integer, Long>> sizes() {
    Map<Uuid, Map<Integer, Long>> sizes = new HashMap<>();
    for (ReplicatedPartition partition : registry.partitions()) {
      if (partition.role().isLeader()) {
        TopicPartitionId id = partition.id();
        sizes
            .computeIfAbsent(id.topicId(), topic -> new HashMap<>())
            .put(id.partition(), partition.log().sizeInBytes());
      }
    }
    return sizes;
  }
}
