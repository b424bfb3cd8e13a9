package io.millrace.server.broker;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.common.concurrent.Clock;
import io.millrace.log.DiskMeter;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/**
 * Compresses a journal while its disk is the bottleneck and the processors are not. A node that
 * lacks CPU time has slow flushes too, and compression would only make it slower. Any thread.
 */
final class JournalCompressionRule implements Predicate<DiskMeter> {

  private static final double MAX_CPU_LOAD = 0.9;
  private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final BooleanSupplier isAllowed;
  private final DoubleSupplier cpuLoad;
  private final Clock clock;
  private long nextSampleNanos;
  private boolean hasSpareCpu;

  /**
   * @param cpuLoad from 0 to 1, since the previous call
   */
  JournalCompressionRule(BooleanSupplier isAllowed, DoubleSupplier cpuLoad, Clock clock) {
    this.isAllowed = isAllowed;
    this.cpuLoad = cpuLoad;
    this.clock = clock;
    this.nextSampleNanos = clock.monotonicNanos() - SAMPLE_NANOS;
  }

  /** That of the machine, or of the container if it has a limit. */
  static double systemCpuLoad() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getCpuLoad();
  }

  @Override
  public boolean test(DiskMeter disk) {
    return disk.isBottleneck() && isAllowed.getAsBoolean() && hasSpareCpu();
  }

  private synchronized boolean hasSpareCpu() {
    long now = clock.monotonicNanos();
    if (now - nextSampleNanos >= 0) {
      // The first sample after a pause is the average of that pause, and only begins the next one.
      boolean isRecent = now - nextSampleNanos < SAMPLE_NANOS;
      nextSampleNanos = now + SAMPLE_NANOS;
      hasSpareCpu = cpuLoad.getAsDouble() < MAX_CPU_LOAD && isRecent;
    }
    return hasSpareCpu;
  }
}
