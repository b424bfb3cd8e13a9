package io.millrace.concurrent;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** How many bytes of a {@link HeapBudget} each user has. Any thread. */
final class BudgetUsers {
  private final Map<BudgetUser, Long> bytesByUser = new HashMap<>();

  /** Few users can have a notable share, so the largest is found without a search of all. */
  private final Set<BudgetUser> notable = new HashSet<>();

  private final long notableBytes;

  BudgetUsers(long notableBytes) {
    this.notableBytes = Math.max(1, notableBytes);
  }

  synchronized void add(BudgetUser user, long change) {
    long bytes = bytesByUser.merge(user, change, Long::sum);
    if (bytes == 0) {
      bytesByUser.remove(user);
    }
    if (bytes >= notableBytes) {
      notable.add(user);
    } else {
      notable.remove(user);
    }
  }

  synchronized long bytesOf(BudgetUser user) {
    return bytesByUser.getOrDefault(user, 0L);
  }

  synchronized boolean isNotable(BudgetUser user) {
    return notable.contains(user);
  }

  synchronized Optional<BudgetUser> largest() {
    return notable.stream().max(Comparator.comparingLong(this::bytesOf));
  }
}
