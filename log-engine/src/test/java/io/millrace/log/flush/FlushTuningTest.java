package io.millrace.log.flush;

import static io.millrace.log.flush.FlushStrategy.LOW_LATENCY;
import static io.millrace.log.flush.FlushStrategy.SAVE_BANDWIDTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.DiskThroughput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the rule against models of disks, whose rates vary by a tenth from second to second. */
final class FlushTuningTest {
  private static final int HOUR = 3600;
  private static final double UNLIMITED = Double.MAX_VALUE;

  enum Disk {
    FAST(2000e6, 200_000),
    THROTTLED(125e6, 3_000),
    FEW_OPERATIONS(1000e6, 3_000),
    SPINNING(180e6, 150);

    private final double bandwidth;
    private final double operations;

    Disk(double bandwidth, double operations) {
      this.bandwidth = bandwidth;
      this.operations = operations;
    }

    /** On ext4, the flush of a file costs about 1.4 operations and 20 KB beside its records. */
    double capacity(double journaledShare, int writeBytes) {
      double flushes = (1 - journaledShare) / writeBytes;
      double transferring = (1 + journaledShare + 20e3 * flushes) / bandwidth;
      double seeking = (1.4 * flushes + 2 * journaledShare / 768e3) / operations;
      return 1 / (this == SPINNING ? transferring + seeking : Math.max(transferring, seeking));
    }
  }

  /** Replicas on equal disks, of which the slowest sets the rate. */
  private static final class Replicas {
    final List<FlushTuning> tunings = new ArrayList<>(List.of(FlushTuning.INITIAL));
    final int writeBytes;
    final Random random;
    final double[] shares;
    double noise = 0.1;
    boolean isCompressed;
    int changes;

    Replicas(int writeBytes, int seed) {
      this.writeBytes = writeBytes;
      this.random = new Random(seed);
      this.shares = Arrays.stream(FlushStrategy.values()).mapToDouble(this::shareOf).toArray();
    }

    private double shareOf(FlushStrategy strategy) {
      return strategy.journals(writeBytes, false) || FlushStrategy.journalsAfterWaiting(writeBytes)
          ? 1
          : 0;
    }

    double best(Disk disk) {
      return Arrays.stream(shares).map(one -> disk.capacity(one, writeBytes)).max().orElseThrow();
    }

    /** Returns the mean rate. */
    double run(Disk disk, double demand, int seconds) {
      changes = 0;
      double sum = 0;
      for (int i = 0; i < seconds; i++) {
        sum += runSecond(disk, demand);
      }
      return sum / seconds;
    }

    private double runSecond(Disk disk, double demand) {
      double rate = demand;
      for (FlushTuning one : tunings) {
        rate = Math.min(rate, disk.capacity(shares[one.strategy().ordinal()], writeBytes));
      }
      double bytes = rate * random.nextDouble(1 - noise, 1 + noise);
      for (int i = 0; i < tunings.size(); i++) {
        FlushTuning before = tunings.get(i);
        double share = shares[before.strategy().ordinal()];
        long flushed = (long) (bytes * (1 - share));
        boolean isSaturated = rate >= disk.capacity(share, writeBytes);
        var second =
            new DiskThroughput(
                (long) (bytes * share), flushed, flushed / writeBytes, 0, isSaturated);
        tunings.set(i, before.after(second, isCompressed));
        changes += tunings.get(i).strategy() == before.strategy() ? 0 : 1;
      }
      return rate;
    }

    FlushStrategy strategy() {
      return tunings.get(0).strategy();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "FAST, 45000",
    "FAST, 120000",
    "THROTTLED, 4000",
    "THROTTLED, 12000",
    "THROTTLED, 45000",
    "THROTTLED, 120000",
    "FEW_OPERATIONS, 45000",
    "SPINNING, 45000",
    "SPINNING, 120000"
  })
  void saturatedDisk_getsItsBestRate(Disk disk, int writeBytes) {
    for (int seed = 0; seed < 20; seed++) {
      var load = new Replicas(writeBytes, seed);

      assertThat(load.run(disk, UNLIMITED, HOUR)).isGreaterThan(0.97 * load.best(disk));
    }
  }

  @ParameterizedTest
  @CsvSource({"THROTTLED, 70e6", "THROTTLED, 1e9", "FEW_OPERATIONS, 1e9", "SPINNING, 1e9"})
  void steadyLoad_hasAtMostTwoTrialsAnHour(Disk disk, double demand) {
    for (int seed = 0; seed < 20; seed++) {
      var load = new Replicas(45_000, seed);
      load.run(disk, demand, HOUR);

      load.run(disk, demand, HOUR);

      assertThat(load.changes).isLessThanOrEqualTo(4);
    }
  }

  /** Single seconds of a real disk can differ by a factor of three. */
  @ParameterizedTest
  @CsvSource({"THROTTLED", "FEW_OPERATIONS", "SPINNING"})
  void erraticDisk_getsNearlyItsBestRate_andRarelyChanges(Disk disk) {
    for (int seed = 0; seed < 20; seed++) {
      var load = new Replicas(45_000, seed);
      load.noise = 0.5;
      load.run(disk, UNLIMITED, HOUR);

      assertThat(load.run(disk, UNLIMITED, HOUR)).isGreaterThan(0.95 * load.best(disk));
      assertThat(load.changes).isLessThanOrEqualTo(20);
    }
  }

  @Test
  void diskWithCapacityToSpare_neverChanges() {
    var load = new Replicas(45_000, 1);

    load.run(Disk.FAST, 300e6, HOUR);

    assertThat(load.changes).isZero();
  }

  @Test
  void journalThatShrinks_takesTheWritesBack_andNeedsNoTrial() {
    var load = new Replicas(45_000, 1);
    load.run(Disk.THROTTLED, UNLIMITED, 20);
    load.isCompressed = true;

    load.run(Disk.THROTTLED, UNLIMITED, HOUR);

    assertThat(load.strategy()).isEqualTo(LOW_LATENCY);
    assertThat(load.changes).isOne();
  }

  @Test
  void lightLoad_getsLowLatency_andTheNextPeakNeedsNoTrial() {
    var load = new Replicas(45_000, 1);
    load.run(Disk.THROTTLED, UNLIMITED, 20);

    load.run(Disk.THROTTLED, 5e6, 1);
    assertThat(load.strategy()).isEqualTo(LOW_LATENCY);

    load.run(Disk.THROTTLED, UNLIMITED, 1);
    assertThat(load.strategy()).isEqualTo(SAVE_BANDWIDTH);
  }

  @ParameterizedTest
  @CsvSource({"THROTTLED, FEW_OPERATIONS", "FEW_OPERATIONS, THROTTLED"})
  void changedLimits_areFoundWithinAnHour(Disk before, Disk after) {
    var load = new Replicas(45_000, 1);
    load.run(before, UNLIMITED, 24 * HOUR);
    load.run(after, UNLIMITED, HOUR);

    assertThat(load.run(after, UNLIMITED, HOUR)).isGreaterThan(0.97 * load.best(after));
  }

  @Test
  void replicasThatTryAtDifferentTimes_allChange() {
    for (int seed = 0; seed < 20; seed++) {
      var load = new Replicas(45_000, seed);
      for (int i = 0; i < 2; i++) {
        load.run(Disk.THROTTLED, UNLIMITED, 11);
        load.tunings.add(FlushTuning.INITIAL);
      }

      assertThat(load.run(Disk.THROTTLED, UNLIMITED, HOUR))
          .isGreaterThan(0.97 * load.best(Disk.THROTTLED));
    }
  }
}
