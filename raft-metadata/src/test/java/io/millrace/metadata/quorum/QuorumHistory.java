package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.MetadataLogListener;
import io.millrace.metadata.kv.proto.KvDelta;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What clients and voters have seen. Each proposal is a compare-and-set of the revision that writes
 * a key of its own. The revisions therefore fix the only possible order, and linearizability can be
 * checked without a search. Thread-safe.
 */
final class QuorumHistory {
  enum Outcome {
    APPLIED,
    /** Not applied, because the store had another revision. This is a read of that revision. */
    CONFLICT,
    REFUSED,
    UNKNOWN
  }

  /** A proposal with its answer. Only APPLIED and CONFLICT have a {@code revision}. */
  record Call(String key, long base, long start, long end, Outcome outcome, long revision) {}

  private record Step(long revision, boolean isRead, Call call) {}

  private final List<Call> calls = new ArrayList<>();
  private final Map<Long, Set<String>> keysByRevision = new HashMap<>();
  private final Map<Long, Set<Integer>> leadersByTerm = new HashMap<>();

  synchronized void add(Call call) {
    calls.add(call);
  }

  synchronized void applied(long revision, String key) {
    keysByRevision.computeIfAbsent(revision, unused -> new HashSet<>()).add(key);
  }

  synchronized void led(long term, int node) {
    leadersByTerm.computeIfAbsent(term, unused -> new HashSet<>()).add(node);
  }

  synchronized long acknowledged() {
    return calls.stream().filter(call -> call.outcome == Outcome.APPLIED).count();
  }

  MetadataLogListener listenerOf(int node) {
    return new MetadataLogListener() {
      @Override
      public void onApplied(KvDelta delta) {
        applied(delta.getRevision(), delta.getPuts(0).getKey());
      }

      @Override
      public void onSnapshot(KvView view) {
        view.forEach(entry -> applied(entry.getRevision(), entry.getKey()));
      }

      @Override
      public void onLeaderReady(long term) {
        led(term, node);
      }
    };
  }

  /**
   * @param stored the revision of each key in the end
   */
  synchronized void check(Map<String, Long> stored) {
    leadersByTerm.forEach(
        (term, leaders) -> assertThat(leaders).as("oneLeaderPerTerm: %s", term).hasSize(1));
    stored.forEach((key, revision) -> applied(revision, key));
    keysByRevision.forEach(
        (revision, keys) -> assertThat(keys).as("equalAppliedLogs: %s", revision).hasSize(1));

    List<Step> order = new ArrayList<>();
    for (Call call : calls) {
      Long revision = stored.get(call.key);
      if (call.outcome == Outcome.APPLIED) {
        assertThat(revision).as("noAcknowledgedWriteLost: %s", call).isEqualTo(call.revision);
      } else if (call.outcome != Outcome.UNKNOWN) {
        assertThat(revision).as("noRefusedWriteApplied: %s", call).isNull();
      }
      if (revision != null) {
        assertThat(revision).as("writeFollowsItsBase: %s", call).isEqualTo(call.base + 1);
        order.add(new Step(revision, false, call));
      } else if (call.outcome == Outcome.CONFLICT) {
        assertThat(call.revision)
            .as("conflictIsReal: %s", call)
            .isNotEqualTo(call.base)
            .isLessThanOrEqualTo(stored.size());
        order.add(new Step(call.revision, true, call));
      }
    }
    checkRealTime(order);
  }

  /** No call may have ended before one that precedes it in the order began. */
  private static void checkRealTime(List<Step> order) {
    order.sort(
        Comparator.comparingLong(Step::revision)
            .thenComparing(Step::isRead)
            .thenComparingLong(step -> step.call.start));
    long latestStart = Long.MIN_VALUE;
    for (Step step : order) {
      latestStart = Math.max(latestStart, step.call.start);
      if (step.call.outcome != Outcome.UNKNOWN) {
        assertThat(step.call.end).as("linearizable: %s", step).isGreaterThanOrEqualTo(latestStart);
      }
    }
  }
}
