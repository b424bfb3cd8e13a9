package io.millrace.client.queue;

import io.millrace.common.concurrent.ConfinedTo;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The messages that one broker has locked for this receiver and that have no outcome yet. */
@ConfinedTo("the client's loop, except for isValid")
final class Locks {

  private record Key(Partition partition, long offset) {
    Key(Delivery delivery) {
      this(delivery.partition(), delivery.offset());
    }
  }

  private record Lock(
      Delivery delivery, long acquiredNanos, long expiresNanos, boolean isInDoubt) {}

  private final Map<Key, Lock> locks = new ConcurrentHashMap<>();

  /** Replaces an earlier delivery of the same message, whose lock must have expired. */
  void add(Delivery delivery, long nowNanos, long durationNanos) {
    locks.put(new Key(delivery), new Lock(delivery, nowNanos, nowNanos + durationNanos, false));
  }

  boolean isValid(Delivery delivery, long nowNanos) {
    Lock lock = lockOf(delivery);
    return lock != null && !lock.isInDoubt && lock.expiresNanos - nowNanos > 0;
  }

  /** The broker may or may not have kept the locks. A renewal ends the doubt. */
  void doubt() {
    locks.replaceAll(
        (key, lock) -> new Lock(lock.delivery, lock.acquiredNanos, lock.expiresNanos, true));
  }

  boolean isInDoubt(Delivery delivery) {
    Lock lock = lockOf(delivery);
    return lock != null && lock.isInDoubt;
  }

  /** Returns false if the lock is known to be lost. */
  boolean remove(Delivery delivery) {
    return lockOf(delivery) != null && locks.remove(new Key(delivery)) != null;
  }

  void removeAll(Partition partition) {
    locks.keySet().removeIf(key -> key.partition.equals(partition));
  }

  void clear() {
    locks.clear();
  }

  Stream<Partition> partitions() {
    return locks.keySet().stream().map(Key::partition);
  }

  int size() {
    return locks.size();
  }

  /** A renewal for each lock that is younger than {@code maxAge}. */
  Acknowledgements renewals(long nowNanos, Duration maxAge) {
    Acknowledgements renewals = new Acknowledgements();
    locks.forEach((key, lock) -> {
      if (Duration.ofNanos(nowNanos - lock.acquiredNanos).compareTo(maxAge) < 0) {
        renewals.add(key.partition, key.offset, Acknowledgements.RENEW);
      }
    });
    return renewals;
  }

  void renewed(Partition partition, Set<Long> offsets, long expiresNanos) {
    for (long offset : offsets) {
      locks.computeIfPresent(
          new Key(partition, offset),
          (key, lock) -> new Lock(lock.delivery, lock.acquiredNanos, expiresNanos, false));
    }
  }

  @SuppressWarnings("ReferenceEquality") // a new leader can repeat a delivery with the same count
  private @Nullable Lock lockOf(Delivery delivery) {
    Lock lock = locks.get(new Key(delivery));
    return lock != null && lock.delivery == delivery ? lock : null;
  }
}
