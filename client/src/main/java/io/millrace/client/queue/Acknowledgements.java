package io.millrace.client.queue;

import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.protocol.message.ShareAcknowledgeRequest.AcknowledgePartition;
import io.millrace.protocol.message.ShareAcknowledgeRequest.AcknowledgeTopic;
import io.millrace.protocol.message.ShareAcknowledgeRequest.AcknowledgementBatch;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The acknowledgements for one request, in the offset order that brokers require. */
@ConfinedTo("the client's loop")
final class Acknowledgements {

  static final byte GAP = 0;
  static final byte ACCEPT = 1;
  static final byte RELEASE = 2;
  static final byte REJECT = 3;
  static final byte RENEW = 4;

  private record Answer(byte type, String error, boolean untried) {}

  private final Map<Partition, NavigableMap<Long, Answer>> answers = new HashMap<>();

  void add(Partition partition, long offset, Verdict verdict) {
    byte type =
        switch (verdict.outcome()) {
          case ACCEPT -> ACCEPT;
          case RELEASE -> RELEASE;
          case REJECT -> REJECT;
        };
    add(partition, offset, new Answer(type, verdict.error(), false));
  }

  void add(Partition partition, long offset, byte type) {
    add(partition, offset, new Answer(type, "", false));
  }

  /** Gives back a message that no handler has seen. Kafka takes that for an ordinary release. */
  void addUntried(Partition partition, long offset) {
    add(partition, offset, new Answer(RELEASE, "", true));
  }

  private void add(Partition partition, long offset, Answer answer) {
    answers.computeIfAbsent(partition, key -> new TreeMap<>()).put(offset, answer);
  }

  /** Adds those of a request that may not have arrived, except for its renewals. */
  void addOutcomes(Acknowledgements sent) {
    sent.partitions().forEach(partition -> addIf(answer -> answer.type != RENEW, sent, partition));
  }

  /**
   * Adds the outcomes whose commit has failed. Untried messages need no commit, so they may have
   * come again already, and a second release would end those new locks.
   */
  void addUncommitted(Acknowledgements sent, Partition partition) {
    addIf(answer -> answer.type != RENEW && !answer.untried, sent, partition);
  }

  private void addIf(Predicate<Answer> test, Acknowledgements sent, Partition partition) {
    sent.of(partition)
        .forEach((offset, answer) -> {
          if (test.test(answer)) {
            add(partition, offset, answer);
          }
        });
  }

  Set<Long> offsetsOf(Partition partition) {
    return of(partition).keySet();
  }

  private Map<Long, Answer> of(Partition partition) {
    return answers.getOrDefault(partition, Collections.emptyNavigableMap());
  }

  Stream<Partition> partitions() {
    return answers.keySet().stream();
  }

  boolean isEmpty() {
    return answers.isEmpty();
  }

  int size() {
    return answers.values().stream().mapToInt(Map::size).sum();
  }

  List<AcknowledgeTopic> toTopics() {
    return Partition.byTopic(
        answers.keySet(),
        partition -> new AcknowledgePartition(partition.index(), ranges(partition)),
        AcknowledgeTopic::new);
  }

  private List<AcknowledgementBatch> ranges(Partition partition) {
    ArrayDeque<AcknowledgementBatch> ranges = new ArrayDeque<>();
    of(partition)
        .forEach((offset, answer) -> {
          AcknowledgementBatch last = ranges.peekLast();
          boolean continues =
              last != null
                  && last.lastOffset() == offset - 1
                  && last.acknowledgeTypes().contains(answer.type)
                  && last.error().equals(answer.error)
                  && last.untried() == answer.untried;
          long first = continues ? ranges.removeLast().firstOffset() : offset;
          ranges.add(
              new AcknowledgementBatch(
                  first, offset, List.of(answer.type), answer.error, answer.untried));
        });
    return List.copyOf(ranges);
  }
}
