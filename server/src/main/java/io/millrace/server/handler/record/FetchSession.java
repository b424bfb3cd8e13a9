package io.millrace.server.handler.record;

import io.millrace.protocol.acl.Principal;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchRequest.FetchPartition;
import io.millrace.protocol.message.FetchRequest.FetchTopic;
import io.millrace.protocol.message.FetchRequest.ForgottenTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The partitions that a client fetches repeatedly (KIP-227). Its requests and the responses contain
 * only partitions with changes.
 *
 * <p>A client could use a session on two connections at once, so there is a lock. It is rarely
 * contended.
 */
final class FetchSession {
  static final int INITIAL_EPOCH = 0;
  static final int FINAL_EPOCH = -1;
  static final int NO_SESSION = 0;

  /** A partition with the offsets in its last response. */
  private static final class Told {
    private FetchWish wish;
    private long highWatermark = -1;
    private long logStartOffset = -1;

    Told(FetchWish wish) {
      this.wish = wish;
    }
  }

  private final int id;
  private final Principal owner;
  private final boolean byTopicId;
  private final boolean follower;

  /** How many partitions all sessions of the node have together. */
  private final AtomicLong total;

  private final Map<FetchWish.Key, Told> partitions = new LinkedHashMap<>();
  private int nextEpoch = INITIAL_EPOCH + 1;
  private boolean ended;
  private volatile long lastUsedNanos;

  FetchSession(
      int id,
      Principal owner,
      boolean byTopicId,
      boolean follower,
      List<FetchWish> wishes,
      long nowNanos,
      AtomicLong total) {
    this.id = id;
    this.owner = owner;
    this.byTopicId = byTopicId;
    this.follower = follower;
    this.lastUsedNanos = nowNanos;
    this.total = total;
    wishes.forEach(wish -> partitions.put(wish.key(), new Told(wish)));
    total.addAndGet(partitions.size());
  }

  /** Its partitions do not count any more. A request that is being handled can still use it. */
  synchronized void end() {
    if (!ended) {
      ended = true;
      total.addAndGet(-partitions.size());
    }
  }

  int id() {
    return id;
  }

  Principal owner() {
    return owner;
  }

  boolean byTopicId() {
    return byTopicId;
  }

  boolean isFollowers() {
    return follower;
  }

  long lastUsedNanos() {
    return lastUsedNanos;
  }

  /** How many partitions it has. */
  synchronized int size() {
    return partitions.size();
  }

  /** Advances the epoch. Returns false if the request does not have the expected one. */
  synchronized boolean advance(int epoch, long nowNanos) {
    if (epoch != nextEpoch) {
      return false;
    }
    nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
    lastUsedNanos = nowNanos;
    return true;
  }

  /** Applies the changes in a request, and returns all partitions in the order of the session. */
  synchronized List<FetchWish> update(FetchRequest request) {
    int before = partitions.size();
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        partitions.remove(new FetchWish.Key(topic.topic(), topic.topicId(), partition));
      }
    }
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        FetchWish wish = FetchWish.of(topic, partition);
        Told told = partitions.get(wish.key());
        if (told == null) {
          partitions.put(wish.key(), new Told(wish));
        } else {
          told.wish = wish;
        }
      }
    }
    if (!ended) {
      total.addAndGet(partitions.size() - before);
    }
    List<FetchWish> wishes = new ArrayList<>(partitions.size());
    partitions.values().forEach(told -> wishes.add(told.wish));
    return wishes;
  }

  /**
   * Stores the offsets of a partition, and returns whether the response must include it.
   *
   * @param notable whether there are records, an error or a diverging epoch
   * @param always true for the first response of a session, which includes all partitions
   */
  synchronized boolean tell(
      FetchWish.Key key,
      long highWatermark,
      long logStartOffset,
      boolean notable,
      boolean hasRecords,
      boolean always) {
    Told told = partitions.get(key);
    if (told == null) {
      return true;
    }
    boolean changed = told.highWatermark != highWatermark || told.logStartOffset != logStartOffset;
    told.highWatermark = highWatermark;
    told.logStartOffset = logStartOffset;
    if (hasRecords) {
      // Partitions with records go to the end. Otherwise those behind them would get nothing while
      // responses are full.
      partitions.remove(key);
      partitions.put(key, told);
    }
    return always || notable || changed;
  }
}
