package io.millrace.server.measure;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.Records;
import io.millrace.server.handler.QueueView;
import io.millrace.server.metrics.Metric;
import io.millrace.server.metrics.ServerMetrics;
import io.millrace.server.metrics.Traffic;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The traffic of each existing topic. Any thread. */
final class TopicTraffic implements ServerMetrics.Source {
  private final Supplier<MetadataImage> image;
  private final Traffic total;
  private final Map<Uuid, Traffic> byTopic = new ConcurrentHashMap<>();

  /** Deleted topics are dropped at this size. A race only moves that a little. */
  private volatile int pruneAt;

  TopicTraffic(Supplier<MetadataImage> image, Traffic total) {
    this.image = image;
    this.total = total;
  }

  void produced(String name, Uuid id, long bytes, long records) {
    Traffic topic = of(name, id);
    if (topic != null) {
      topic.producedBytes().add(bytes);
      topic.producedRecords().add(records);
      total.producedBytes().add(bytes);
      total.producedRecords().add(records);
    }
  }

  void consumed(String name, Uuid id, @Nullable Records records) {
    if (records == null || records.sizeInBytes() == 0) {
      return;
    }
    QueueView view = QueueView.parse(name);
    Traffic topic = view == null ? of(name, id) : of(view.topic(), Uuid.ZERO);
    if (topic != null) {
      topic.consumedBytes().add(records.sizeInBytes());
      total.consumedBytes().add(records.sizeInBytes());
    }
  }

  /** A message has either the name or the id, depending on its version. */
  private @Nullable Traffic of(String name, Uuid id) {
    TopicsImage topics = image.get().topics();
    TopicImage topic = id.equals(Uuid.ZERO) ? topics.topic(name) : topics.topic(id);
    Traffic known = topic == null ? null : byTopic.get(topic.id());
    if (topic == null || known != null) {
      return known;
    }
    if (byTopic.size() >= pruneAt) {
      byTopic.keySet().removeIf(one -> image.get().topics().topic(one) == null);
      pruneAt = 2 * byTopic.size() + 100;
    }
    return byTopic.computeIfAbsent(topic.id(), first -> new Traffic());
  }

  @Override
  public void collect(Consumer<Metric.Sample> out) {
    for (TopicImage topic : image.get().topics().byName()) {
      Traffic traffic = byTopic.get(topic.id());
      if (traffic != null) {
        out.accept(
            Metric.TOPIC_PRODUCED_BYTES.with(topic.name()).at(traffic.producedBytes().sum()));
        out.accept(
            Metric.TOPIC_PRODUCED_RECORDS.with(topic.name()).at(traffic.producedRecords().sum()));
        out.accept(
            Metric.TOPIC_CONSUMED_BYTES.with(topic.name()).at(traffic.consumedBytes().sum()));
      }
    }
  }
}
