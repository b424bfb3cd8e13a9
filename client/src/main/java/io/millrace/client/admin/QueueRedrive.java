package io.millrace.client.admin;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.OffsetSpec;
import io.millrace.client.RedriveResult;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicPartition;
import io.millrace.concurrent.Futures;
import io.millrace.protocol.ShareAction;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.LeaderOperation;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.RedrivenLetter;
import io.millrace.protocol.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.RedriveCursor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One redrive: reads the dead-letter topic page by page, and has the leaders reopen the originals.
 * Its steps run one after another.
 *
 * <p>A share partition stores its position in each dead-letter partition, in the same record that
 * reopens them. So any step can be repeated, by this client or another.
 */
final class QueueRedrive {
  /** The original offset of a dead letter that only advances the cursor. */
  private static final long NONE = -1;

  /** A broker that crashes may write a dead letter again, soon after the first. */
  private static final int REMEMBERED_ORIGINALS = 100_000;

  private record Original(int partition, long offset) {}

  /** A topic, and the first and end offsets of its partitions when the redrive began. */
  private record Log(TopicDescription topic, List<Long> starts, List<Long> ends) {}

  private final QueueOperations queues;
  private final String groupId;
  private final Function<ConsumerRecord<byte[], byte[]>, CompletableFuture<?>> onDeleted;
  private final Set<Original> recent = new LinkedHashSet<>();
  private long returned;
  private long deleted;

  QueueRedrive(
      QueueOperations queues,
      String groupId,
      Function<ConsumerRecord<byte[], byte[]>, CompletableFuture<?>> onDeleted) {
    this.queues = queues;
    this.groupId = groupId;
    this.onDeleted = onDeleted;
  }

  CompletableFuture<RedriveResult> run(String topic, String deadLetterTopic) {
    return Futures.all(List.of(topic, deadLetterTopic), this::log)
        .thenCompose(logs -> scanAll(logs.get(0), logs.get(1)))
        .thenApply(done -> new RedriveResult(returned, deleted));
  }

  private CompletableFuture<Log> log(String name) {
    return queues
        .topic(name)
        .thenCompose(
            topic ->
                queues
                    .logOffsets(topic, OffsetSpec.earliest())
                    .thenCombine(
                        queues.logOffsets(topic, OffsetSpec.latest()),
                        (starts, ends) -> new Log(topic, starts, ends)));
  }

  private CompletableFuture<Void> scanAll(Log queue, Log deadLetters) {
    return queues
        .inspect(groupId, QueueOperations.partitionsOf(queue.topic()), 0, 0)
        .thenCompose(
            partitions -> {
              CompletableFuture<Void> done = CompletableFuture.allOf();
              for (TopicPartition source : QueueOperations.partitionsOf(deadLetters.topic())) {
                done =
                    done.thenCompose(
                        previous -> new Scan(queue, deadLetters, source, partitions).start());
              }
              return done;
            });
  }

  private boolean isRepeated(DeadLetter letter) {
    if (recent.size() > REMEMBERED_ORIGINALS) {
      recent.remove(recent.iterator().next());
    }
    return letter.offset() != NONE
        && !recent.add(new Original(letter.partition(), letter.offset()));
  }

  private CompletableFuture<Void> reportDeleted(List<DeadLetter> letters) {
    deleted += letters.size();
    return CompletableFuture.allOf(
        letters.stream()
            .map(letter -> onDeleted.apply(letter.record()))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** The redrive of one partition of the dead-letter topic. */
  private final class Scan {
    private final Log queue;
    private final TopicPartition source;
    private final Uuid sourceId;
    private final long endOffset;

    /**
     * For each partition of the queue, the offset of the first dead letter it has not processed.
     */
    private final List<Long> cursors;

    private final List<DescribeShareGroupOffsetsResponsePartition> partitions;

    Scan(
        Log queue,
        Log deadLetters,
        TopicPartition source,
        List<DescribeShareGroupOffsetsResponsePartition> partitions) {
      this.queue = queue;
      this.source = source;
      this.partitions = partitions;
      this.sourceId = deadLetters.topic().topicId();
      this.endOffset = deadLetters.ends().get(source.partition());
      long logStart = deadLetters.starts().get(source.partition());
      this.cursors =
          partitions.stream().map(partition -> Math.max(logStart, cursorOf(partition))).toList();
    }

    private long cursorOf(DescribeShareGroupOffsetsResponsePartition partition) {
      if (partition.startOffset() < 0) {
        return endOffset; // the group has settled nothing here
      }
      return partition.redriveCursors().stream()
          .filter(
              cursor ->
                  cursor.topicId().equals(sourceId)
                      && cursor.partitionIndex() == source.partition())
          .mapToLong(RedriveCursor::nextOffset)
          .findFirst()
          .orElse(0);
    }

    CompletableFuture<Void> start() {
      return from(Collections.min(cursors));
    }

    private CompletableFuture<Void> from(long offset) {
      if (offset >= endOffset) {
        return CompletableFuture.allOf();
      }
      return queues
          .read(source, offset)
          .thenCompose(
              page -> {
                long next = page.isEmpty() ? endOffset : page.get(page.size() - 1).offset() + 1;
                return redrive(page).thenCompose(done -> from(next));
              });
    }

    /** Dead letters of deleted messages are reported before the cursors pass them. */
    private CompletableFuture<Void> redrive(List<ConsumerRecord<byte[], byte[]>> page) {
      Map<Integer, List<RedrivenLetter>> byPartition = new TreeMap<>();
      Map<Long, DeadLetter> reopened = new HashMap<>();
      List<DeadLetter> gone = new ArrayList<>();
      for (ConsumerRecord<byte[], byte[]> record : page) {
        DeadLetter letter =
            DeadLetter.of(
                record, queue.topic(), groupId, index -> partitions.get(index).redriveCursors());
        if (letter == null
            || record.offset() >= endOffset
            || record.offset() < cursors.get(letter.partition())) {
          continue;
        }
        boolean isNew = !isRepeated(letter);
        boolean reopens = isNew && letter.offset() >= queue.starts().get(letter.partition());
        if (reopens) {
          reopened.put(record.offset(), letter);
        } else if (isNew) {
          gone.add(letter);
        }
        byPartition
            .computeIfAbsent(letter.partition(), partition -> new ArrayList<>())
            .add(new RedrivenLetter(record.offset(), reopens ? letter.offset() : NONE));
      }
      page.stream()
          .mapToLong(ConsumerRecord::offset)
          .filter(offset -> offset < endOffset)
          .max()
          .ifPresent(last -> passOtherLetters(last, byPartition));
      return reportDeleted(gone).thenCompose(reported -> reopen(byPartition, reopened));
    }

    /**
     * A partition stops counting its deleted letters only when its cursor has passed all others.
     */
    private void passOtherLetters(long last, Map<Integer, List<RedrivenLetter>> byPartition) {
      for (var partition : partitions) {
        if (partition.deadLetters() > 0) {
          var letters =
              byPartition.computeIfAbsent(partition.partitionIndex(), index -> new ArrayList<>());
          if (letters.isEmpty() || letters.get(letters.size() - 1).offset() < last) {
            letters.add(new RedrivenLetter(last, NONE));
          }
        }
      }
    }

    /** The leader stops at a message that was deleted meanwhile, so report it and send again. */
    private CompletableFuture<Void> reopen(
        Map<Integer, List<RedrivenLetter>> byPartition, Map<Long, DeadLetter> reopened) {
      return send(byPartition)
          .thenCompose(
              answers -> {
                answers.forEach(answer -> returned += answer.reopened());
                List<DeadLetter> gone =
                    answers.stream()
                        .flatMap(answer -> answer.goneLetters().stream())
                        .map(reopened::remove)
                        .filter(Objects::nonNull)
                        .toList();
                if (gone.isEmpty()) {
                  return CompletableFuture.allOf();
                }
                for (List<RedrivenLetter> letters : byPartition.values()) {
                  letters.replaceAll(
                      one ->
                          reopened.containsKey(one.offset())
                              ? one
                              : new RedrivenLetter(one.offset(), NONE));
                }
                return reportDeleted(gone).thenCompose(reported -> reopen(byPartition, reopened));
              });
    }

    private CompletableFuture<List<AlterShareGroupOffsetsResponsePartition>> send(
        Map<Integer, List<RedrivenLetter>> byPartition) {
      return queues.apply(
          groupId,
          byPartition.keySet().stream()
              .map(index -> new TopicPartition(queue.topic().name(), index))
              .toList(),
          index ->
              LeaderOperation.builder()
                  .partitionIndex(index)
                  .action(ShareAction.REDRIVE.code())
                  .deadLetterTopicId(sourceId)
                  .deadLetterPartition(source.partition())
                  .letters(byPartition.getOrDefault(index, List.of()))
                  .build());
    }
  }
}
