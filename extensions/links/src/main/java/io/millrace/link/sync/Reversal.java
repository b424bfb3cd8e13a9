package io.millrace.link.sync;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.NewTopic;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordHeader;
import io.millrace.client.TopicPartition;
import io.millrace.concurrent.Futures;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.Statuses;
import io.millrace.metadata.image.LinksImage.Mirrored;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.request.DeleteFormerSource;
import io.millrace.metadata.request.UpdateMirrors;
import io.millrace.protocol.Uuid;
import io.millrace.replication.mirror.MirrorStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Turns a former source into a mirror. If it has records that were never copied, they are saved
 * first.
 */
public record Reversal(LocalCluster local, Mirrored topic) {

  /** The header with the offset that a saved record had. */
  private static final String OFFSET_HEADER = "millrace.offset";

  private static final int MAX_RECORD_BYTES = 64 << 20;

  /** The other topics and the groups of the link wait meanwhile. */
  private static final long NANOS_PER_ROUND = TimeUnit.SECONDS.toNanos(5);

  /** A partition during one reversal. */
  record Tail(Uuid topicId, long version, int partition) {}

  /**
   * @param saved how far each tail is saved. Another broker starts over, which loses nothing
   */
  static void advance(Round round, Map<Tail, Long> saved) {
    List<Mirrored> topics = round.intactTopics(Mirror.State.REVERSING::equals);
    if (topics.isEmpty()) {
      return;
    }
    Statuses statuses = Statuses.collect(round.local());
    for (Mirrored topic : topics) {
      List<MirrorStatus> partitions = statuses.of(topic.topic());
      if (MirrorStatus.areDone(topic.mirror(), partitions)) {
        round.attempt(
            topic.name(),
            "reverse",
            () ->
                new Reversal(round.local(), topic)
                    .finish(partitions.stream().map(MirrorStatus::end).toList(), saved));
      }
    }
  }

  /**
   * @param ends of all partitions in this cluster
   */
  public boolean canContinue(List<Long> ends) {
    return ends.equals(topic.mirror().ends().stream().map(Mirror.SwitchPoint::offset).toList());
  }

  /** It has a part of the topic's id, so that each reversal has its own. */
  public String sideTopic() {
    return "%.220s.unmirrored-%08x"
        .formatted(topic.name(), (int) topic.id().leastSignificantBits());
  }

  private void finish(List<Long> ends, Map<Tail, Long> saved) {
    if (canContinue(ends)) {
      local
          .submit(
              new UpdateMirrors(Map.of(topic.id(), topic.mirror().in(Mirror.State.MIRRORING, ""))))
          .join();
      return;
    }
    if (local.image().topics().topic(sideTopic()) == null) {
      var configs =
          Map.of(
              "cleanup.policy",
              "delete",
              "retention.ms",
              "-1",
              "retention.bytes",
              "-1",
              "max.message.bytes",
              "" + MAX_RECORD_BYTES,
              "message.timestamp.type",
              "CreateTime",
              "message.timestamp.before.max.ms",
              "" + Long.MAX_VALUE,
              "message.timestamp.after.max.ms",
              "" + Long.MAX_VALUE);
      local
          .client()
          .admin()
          .createTopic(
              NewTopic.of(sideTopic(), ends.size(), NewTopic.BROKER_DEFAULT).withConfigs(configs))
          .join();
    }
    try (var consumer = local.newConsumer();
        var producer = local.newProducer(MAX_RECORD_BYTES)) {
      if (!save(ends, saved, consumer, producer)) {
        return;
      }
    }
    LocalCluster.require(
        local
            .submit(
                new DeleteFormerSource(topic.id(), topic.mirror().version(), local.gracePeriod()))
            .join());
  }

  /** Returns whether all is saved. */
  private boolean save(
      List<Long> ends,
      Map<Tail, Long> saved,
      Consumer<byte[], byte[]> consumer,
      Producer<byte[], byte[]> producer) {
    long began = local.clock().monotonicNanos();
    for (int i = 0; i < ends.size(); i++) {
      var id = new TopicPartition(topic.name(), i);
      var tail = new Tail(topic.id(), topic.mirror().version(), i);
      long next = saved.getOrDefault(tail, startOfTail(i, ends.get(i)));
      if (next < ends.get(i)) {
        consumer.assign(List.of(id));
        consumer.seek(id, next);
      }
      while (next < ends.get(i)) {
        if (local.clock().monotonicNanos() - began > NANOS_PER_ROUND) {
          return false;
        }
        Futures.all(
                consumer.poll(Duration.ofSeconds(1)).stream()
                    .map(record -> producer.send(copyOf(record)))
                    .toList())
            .join();
        next = consumer.position(id);
        saved.put(tail, next);
      }
    }
    return true;
  }

  /** A log that ends before the switch was truncated, so it may differ anywhere. */
  private long startOfTail(int partition, long end) {
    var points = topic.mirror().ends();
    return partition < points.size() && end >= points.get(partition).offset()
        ? points.get(partition).stableOffset()
        : 0;
  }

  private ProducerRecord<byte[], byte[]> copyOf(ConsumerRecord<byte[], byte[]> record) {
    List<RecordHeader> headers = new ArrayList<>(record.headers());
    headers.add(RecordHeader.of(OFFSET_HEADER, Long.toString(record.offset())));
    return new ProducerRecord<>(
        sideTopic(),
        record.partition(),
        record.timestamp() < 0 ? null : record.timestamp(),
        record.key(),
        record.value(),
        headers);
  }

  static boolean isSideTopic(String name) {
    return name.matches(".+\\.unmirrored-\\p{XDigit}{8}");
  }
}
