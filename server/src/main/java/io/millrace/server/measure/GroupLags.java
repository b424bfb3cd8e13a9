package io.millrace.server.measure;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.HeapBudget;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import io.millrace.protocol.message.ListGroupsResponse.ListedGroup;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.millrace.server.coordinator.group.GroupCoordinator;
import io.millrace.server.coordinator.group.record.GroupType;
import io.millrace.server.handler.shareadmin.PartitionLeaders;
import io.millrace.server.metrics.Metric;
import io.millrace.server.metrics.Metric.Sample;
import io.millrace.server.peer.BrokerDialer;
import io.millrace.server.peer.PartitionEnds;
import io.millrace.server.peer.PartitionEnds.Asked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the lag of the groups that this broker coordinates, so that each group is reported once.
 * A topic with a partition that cannot be measured is left out, because a lag that is too low would
 * mislead. Any thread; blocks.
 */
public final class GroupLags {
  private static final Logger LOG = LoggerFactory.getLogger(GroupLags.class);
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** A result is also kept for this many times as long as it took. */
  private static final int REST_FACTOR = 15;

  private static final int GROUPS_AT_ONCE = 50;
  private static final short OFFSET_FETCH_VERSION = 8;

  /**
   * @param records the sum of all lags, also of those without a sample
   * @param dropped the number of samples over the limit
   */
  public record Lags(
      List<Sample> samples, long records, long queueDepth, int dropped, boolean complete) {}

  private final GroupCoordinator groups;
  private final PartitionLeaders queues;
  private final HeapBudget queueMemory;
  private final PartitionEnds leaders;
  private final Clock clock;
  private @Nullable Lags last;
  private long staleNanos;

  public GroupLags(
      GroupCoordinator groups,
      PartitionLeaders queues,
      HeapBudget queueMemory,
      BrokerDialer brokers,
      Clock clock) {
    this.groups = groups;
    this.queues = queues;
    this.queueMemory = queueMemory;
    this.leaders = new PartitionEnds(brokers, LEADER_TIMEOUT);
    this.clock = clock;
  }

  public synchronized Lags get(int maxSamples) {
    long began = clock.monotonicNanos();
    if (last == null || began - staleNanos >= 0) {
      last = new Round(began + TIMEOUT_NANOS, maxSamples).run();
      staleNanos = began + Math.max(FRESH_NANOS, REST_FACTOR * (clock.monotonicNanos() - began));
    }
    return last;
  }

  private final class Round {
    private final long deadlineNanos;
    private final int maxSamples;
    private final List<Sample> samples = new ArrayList<>();

    /** -1 where the leader did not answer. */
    private final Map<Asked, Long> ends = new HashMap<>();

    private long records;
    private long queueDepth;
    private int dropped;
    private boolean complete = true;

    Round(long deadlineNanos, int maxSamples) {
      this.deadlineNanos = deadlineNanos;
      this.maxSamples = maxSamples;
    }

    Lags run() {
      try {
        ListGroupsResponse listed = await(groups.listGroups(ListGroupsRequest.builder().build()));
        complete = listed.errorCode() == 0;
        List<String> consumers = new ArrayList<>();
        List<String> shares = new ArrayList<>();
        for (ListedGroup group : listed.groups()) {
          (group.groupType().equalsIgnoreCase(GroupType.SHARE.wireName()) ? shares : consumers)
              .add(group.groupId());
        }
        for (int i = 0; i < consumers.size(); i += GROUPS_AT_ONCE) {
          measureConsumers(consumers.subList(i, Math.min(consumers.size(), i + GROUPS_AT_ONCE)));
        }
        shares.forEach(this::measureQueues);
      } catch (CompletionException | RejectedExecutionException e) {
        LOG.debug("cannot measure the lag of all groups", e);
        complete = false;
      }
      return new Lags(samples, records, queueDepth, dropped, complete);
    }

    private void measureConsumers(List<String> ids) {
      var request =
          OffsetFetchRequest.builder()
              .groups(
                  ids.stream()
                      .map(id -> OffsetFetchRequestGroup.builder().groupId(id).topics(null).build())
                      .toList())
              .build();
      List<OffsetFetchResponseGroup> committed =
          await(groups.fetchOffsets(OFFSET_FETCH_VERSION, request)).groups();
      Set<Asked> missing =
          committed.stream()
              .flatMap(group -> group.topics().stream())
              .flatMap(
                  topic ->
                      topic.partitions().stream()
                          .map(one -> new Asked(topic.name(), one.partitionIndex())))
              .filter(one -> !ends.containsKey(one))
              .collect(Collectors.toSet());
      missing.forEach(one -> ends.put(one, -1L));
      ends.putAll(await(leaders.of(missing, PartitionEnds.LATEST)));
      committed.forEach(this::addLags);
    }

    private void addLags(OffsetFetchResponseGroup group) {
      complete &= group.errorCode() == 0;
      for (var topic : group.topics()) {
        long lag = 0;
        boolean known = true;
        for (var partition : topic.partitions()) {
          long end = ends.getOrDefault(new Asked(topic.name(), partition.partitionIndex()), -1L);
          known &= end >= 0;
          lag +=
              partition.committedOffset() < 0 ? 0 : Math.max(0, end - partition.committedOffset());
        }
        complete &= known;
        if (known) {
          records += lag;
          add(Metric.GROUP_LAG_RECORDS.with(group.groupId(), topic.name()).at(lag));
        }
      }
    }

    private void measureQueues(String group) {
      // Measuring loads idle queues, which must not take the memory of busy ones.
      if (queueMemory.isNearlyFull()) {
        complete = false;
        return;
      }
      GroupCoordinator.ShareTopics read = await(groups.shareTopics(group));
      complete &= read.error() == ErrorCode.NONE;
      for (TopicImage topic : read.topics()) {
        var partitions =
            await(
                queues.describe(
                    group, topic, IntStream.range(0, topic.partitions().size()).boxed().toList()));
        if (partitions.stream().anyMatch(one -> one.errorCode() != 0)) {
          complete = false;
          continue;
        }
        long now = clock.wallMillis();
        long depth = partitions.stream().mapToLong(one -> Math.max(0, one.lag())).sum();
        long oldest =
            partitions.stream()
                .mapToLong(one -> one.oldestTimestamp())
                .filter(time -> time > 0)
                .reduce(now, Math::min);
        queueDepth += depth;
        add(Metric.QUEUE_DEPTH_RECORDS.with(group, topic.name()).at(depth));
        add(Metric.QUEUE_OLDEST_AGE_SECONDS.with(group, topic.name()).at(now - oldest));
      }
    }

    private void add(Sample sample) {
      if (samples.size() < maxSamples) {
        samples.add(sample);
      } else {
        dropped++;
      }
    }

    private <T> T await(CompletableFuture<T> answer) {
      return answer
          .copy()
          .orTimeout(deadlineNanos - clock.monotonicNanos(), TimeUnit.NANOSECONDS)
          .join();
    }
  }
}
