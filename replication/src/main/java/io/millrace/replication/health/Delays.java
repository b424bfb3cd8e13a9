package io.millrace.replication.health;

import java.util.Arrays;

/** The delays of the latest rounds, in nanoseconds. A negative value stands for no measurement. */
final class Delays {
  static final int ROUNDS = 70;
  static final long UNKNOWN = -1;

  private final long[] values = new long[ROUNDS];
  private int next;

  Delays() {
    Arrays.fill(values, UNKNOWN);
  }

  void add(long nanos) {
    values[next] = nanos;
    next = (next + 1) % ROUNDS;
  }

  /** How many of the latest rounds had at least this delay. */
  int countAtLeast(long nanos, int rounds) {
    int count = 0;
    for (int age = 0; age < rounds; age++) {
      count += get(age) >= nanos ? 1 : 0;
    }
    return count;
  }

  /** A percentile of the measurements in the latest rounds; {@link #UNKNOWN} if there are none. */
  long percentile(int percent, int rounds) {
    long[] known = new long[rounds];
    int count = 0;
    for (int age = 0; age < rounds; age++) {
      if (get(age) >= 0) {
        known[count++] = get(age);
      }
    }
    Arrays.sort(known, 0, count);
    return count == 0 ? UNKNOWN : known[Math.min(count - 1, count * percent / 100)];
  }

  private long get(int age) {
    return values[(next - 1 - age + ROUNDS) % ROUNDS];
  }
}
