package io.millrace.concurrent;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the estimated heap of one kind of state. Any thread.
 *
 * <p>Checking and counting are separate steps, because stored state must load even if it is over
 * the limit. Threads that check at the same time can exceed the limit by one addition each.
 */
public final class HeapBudget {
  private static final Logger LOG = LoggerFactory.getLogger(HeapBudget.class);

  private final String name;
  private final long limit;
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private final AtomicBoolean warned = new AtomicBoolean();

  public HeapBudget(String name, long limitBytes) {
    this.name = name;
    this.limit = limitBytes;
  }

  public static HeapBudget unlimited() {
    return new HeapBudget("unlimited", Long.MAX_VALUE);
  }

  public boolean hasRoomFor(long bytes) {
    return used.get() + bytes <= limit;
  }

  /** Counts bytes, also beyond the limit. A negative number releases them. */
  public void add(long bytes) {
    long total = used.addAndGet(bytes);
    if (total <= limit / 2) {
      // Far below the warning level, so that use around that level does not fill the log.
      warned.set(false);
    } else if (total >= limit - limit / 5 && warned.compareAndSet(false, true)) {
      LOG.warn(
          "memory budget is at least 80% full: budget={} usedBytes={} limitBytes={};"
              + " raise MILLRACE_HEAP or see docs/limits.md",
          name, total, limit);
    }
  }

  public void countRefusal() {
    refused.incrementAndGet();
  }

  public long used() {
    return used.get();
  }

  public long limit() {
    return limit;
  }

  public long refused() {
    return refused.get();
  }
}
