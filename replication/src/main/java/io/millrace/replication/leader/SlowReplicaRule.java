package io.millrace.replication.leader;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A replica on a slow broker is in the in-sync set only while the set would be below {@code
 * min.insync.replicas} without it. Pure.
 */
public final class SlowReplicaRule {
  private SlowReplicaRule() {}

  /** The set without the slow followers that it can spare. */
  public static List<Integer> shrink(
      List<Integer> isr, int leader, int minInSync, IntPredicate slow) {
    List<Integer> rest = new ArrayList<>(isr);
    for (Integer id : isr) {
      if (rest.size() > minInSync && id != leader && slow.test(id)) {
        rest.remove(id);
      }
    }
    return rest;
  }
}
