package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.common.concurrent.ManualClock;
import io.millrace.common.concurrent.ManualLoop;
import io.millrace.common.testing.Seeds;
import io.millrace.log.simulated.Batches;
import io.millrace.log.simulated.Logs;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.log.storage.LogFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CompressedJournalTest {

  @Test
  void text_takesAFractionOfTheJournal_andSurvivesAPowerCut() throws IOException {
    LogFixture fixture = new LogFixture(JournalConfig.DEFAULT.compressing(_ -> true));
    String value = "green tea, ".repeat(5_000);
    long before = journalBytes(fixture);

    fixture.append(value);
    fixture.append(value);

    assertThat(journalBytes(fixture) - before).isBetween(1L, value.length() / 4L);
    fixture.crashAndReopen();
    assertThat(fixture.values()).containsExactly(value, value);
  }

  @Test
  void afterRecordsThatDoNotShrink_compressionPauses_andResumes() throws IOException {
    LogFixture fixture = new LogFixture(JournalConfig.DEFAULT.compressing(_ -> true));
    fixture.append(noise(new SplittableRandom(1), 40_000));
    String text = "green tea, ".repeat(2_000);
    List<Long> growth = new ArrayList<>();

    for (int i = 0; i < 70; i++) {
      long before = journalBytes(fixture);
      fixture.append(text);
      growth.add(journalBytes(fixture) - before);
    }

    assertThat(growth.getFirst()).isGreaterThan(text.length());
    assertThat(growth.getLast()).isLessThan(text.length() / 4);
  }

  @Test
  void emptyingThatIsHeldUp_delaysWritesOnlyOnce() {
    ManualClock clock = new ManualClock(0);
    ManualLoop background = new ManualLoop("background", clock);
    ManualLoop append = new ManualLoop("append", clock);
    ManualLoop flush = new ManualLoop("flush", clock);
    var directory =
        new LogDirectory(
            new SimulatedStorage("disk"),
            append,
            List.of(background, flush),
            List.of(),
            null,
            Runnable::run);
    JournalConfig journal = new JournalConfig(8 << 20, 0).compressing(_ -> true);
    LogManager manager =
        Logs.open(Logs.withJournal(LogManagerConfig.DEFAULT, journal), List.of(directory), clock);
    PartitionLog log = manager.getOrCreate(LogFixture.ID, LogConfig.DEFAULT);
    ManualLoop.runAll(append, background, flush);
    int waitedMillis = 0;

    for (int i = 1; i <= 120; i++) {
      log.appendAsLeader(Batches.of(1, "green tea, ".repeat(5_000)), LogFixture.EPOCH);
      ManualLoop.runAll(append, flush);
      for (; log.durableEndOffset() < i && waitedMillis < 1_000; waitedMillis++) {
        clock.advanceMillis(1);
        ManualLoop.runAll(append, flush);
      }
    }

    assertThat(waitedMillis).isBetween(50, 150);
  }

  static LongStream seeds() {
    return LongStream.range(0, 40).map(Seeds::shifted);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void powerCutsAmongCompressedAndPlainFrames_loseNoDurableRecord(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    LogFixture fixture =
        new LogFixture(new JournalConfig(256 << 10, 0).compressing(_ -> random.nextInt(4) > 0));
    List<String> written = new ArrayList<>();

    for (int cut = 0; cut < 5; cut++) {
      long durable = written.size();
      fixture.disk.dieAfter(1 + random.nextInt(80));
      try {
        for (int i = 0; i < 200; i++) {
          written.add(noise(random, 200).repeat(5 + random.nextInt(100)));
          fixture.log.appendAsLeader(Batches.of(1, written.getLast()), LogFixture.EPOCH);
          fixture.run();
          durable = fixture.log.durableEndOffset();
        }
      } catch (SimulatedStorage.Dead expected) {
        // The power cut follows.
      }
      fixture.disk.crash(random);
      fixture.reopen();

      List<String> kept = fixture.values();
      assertThat((long) kept.size()).isGreaterThanOrEqualTo(durable);
      written.subList(kept.size(), written.size()).clear();
      assertThat(kept).isEqualTo(written);
    }
  }

  /** Text that keeps three quarters of its size. */
  private static String noise(SplittableRandom random, int bytes) {
    byte[] raw = new byte[bytes];
    random.nextBytes(raw);
    return Base64.getEncoder().encodeToString(raw);
  }

  private static long journalBytes(LogFixture fixture) throws IOException {
    try (LogFile first = fixture.disk.open("journal.0", false);
        LogFile second = fixture.disk.open("journal.1", false)) {
      return first.size() + second.size();
    }
  }
}
