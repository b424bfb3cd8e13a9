package io.millrace.simulation;

import java.util.Arrays;
import java.util.List;

/** Compares the histories of simulations, which are too long for the message of a failure. */
final class Histories {
  private Histories() {}

  static void assertRepeated(long seed, List<String> first, List<String> second) {
    int at = Arrays.mismatch(first.toArray(), second.toArray());
    if (at >= 0) {
      throw new AssertionError(
          "two runs of seed %d differ at event %d%nfirst:  %s%nsecond: %s%nbefore: %s"
              .formatted(seed, at, event(first, at), event(second, at), event(first, at - 1)));
    }
  }

  private static String event(List<String> history, int index) {
    return index >= 0 && index < history.size() ? history.get(index) : "none";
  }
}
