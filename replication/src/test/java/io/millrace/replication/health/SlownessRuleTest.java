package io.millrace.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.DiskDelay;
import io.millrace.metadata.image.Slowness;
import io.millrace.metadata.simulation.SimulatedScheduler;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlownessRuleTest {
  private static final long MILLI = 1_000_000;
  private static final BrokerDelays FAST = answering(round -> 1);

  @Test
  void delay_mustBeLongAndManyTimesTheUsual() {
    assertThat(rule(answering(round -> 40), FAST).find()).isNull();
    assertThat(rule(answering(round -> 300), answering(round -> 40)).find()).isNull();
    assertThat(rule(answering(round -> 300), FAST).find())
        .isEqualTo(new Slowness(Slowness.Cause.SLOW_ANSWERS, 300, 1, ""));
  }

  @Test
  void brokerNearTheLimit_isNeitherSlowNorSteady() {
    SlownessRule rule = rule(answering(round -> round % 7 == 0 ? 300 : 1), FAST);

    assertThat(rule.find()).isNull();
    assertThat(rule.isSteady()).isFalse();
  }

  @Test
  void observerThatStalls_blamesNoPeerForSimilarDelays() {
    List<BrokerDelays> peers = List.of(answering(round -> 290), FAST, FAST);

    assertThat(new SlownessRule(answering(round -> 150), peers).isSteady()).isTrue();
    assertThat(new SlownessRule(answering(round -> 3_000), peers).find()).isNotNull();
  }

  @Test
  void observerThatStalls_blamesNoDiskForSimilarDelays() {
    List<BrokerDelays> peers = List.of(flushing(290, 1), flushing(1, 1));

    assertThat(new SlownessRule(flushing(1, 300), peers).find()).isNull();
    assertThat(new SlownessRule(flushing(1, 900), peers).find()).isNotNull();
  }

  @Test
  void slowStart_doesNotCount() {
    assertThat(rule(answering(round -> round < 48 ? 300 : 1), FAST).find()).isNull();
  }

  @Test
  void diskBesideIdleOnes_isSlowOnlyIfItHangs() {
    BrokerDelays busy = answering(round -> 1);
    for (int round = 0; round < Delays.ROUNDS; round++) {
      busy.answered(MILLI, new DiskDelay("/data", 200 * MILLI, 0));
    }
    assertThat(rule(busy, FAST).find()).isNull();

    busy.answered(MILLI, new DiskDelay("/data", DiskDelay.IDLE, 3_000 * MILLI));
    assertThat(rule(busy, FAST).find())
        .isEqualTo(new Slowness(Slowness.Cause.HUNG_DISK, 3_000, 0, "/data"));
  }

  @ParameterizedTest
  @ValueSource(longs = {10, 60, 200})
  void diskThatHangsBesideBusyOnes_isFirstFoundAsHung(long millisAtFirstProbe) {
    BrokerDelays disk = flushing(1, 1);
    var rule = new SlownessRule(disk, List.of(flushing(1, 1), flushing(1, 1)));

    for (long millis = millisAtFirstProbe; rule.find() == null && millis < 5_000; millis += 210) {
      disk.answered(MILLI, new DiskDelay("/data", DiskDelay.IDLE, millis * MILLI));
    }

    assertThat(rule.find()).extracting(Slowness::cause).isEqualTo(Slowness.Cause.HUNG_DISK);
  }

  @Test
  void refusedProbes_countOnlyIfTheyGoOn_andOthersAnswer() {
    assertThat(rule(refusing(10), FAST).find()).isNull();
    assertThat(rule(refusing(20), refusing(20)).find()).isNull();
    assertThat(rule(refusing(20), FAST).find())
        .isEqualTo(new Slowness(Slowness.Cause.NO_ANSWER, 4_200, 1, ""));
  }

  @Test
  void distantBroker_isNotSlow() {
    SimulatedScheduler time = new SimulatedScheduler(new SplittableRandom(1));
    ProbedBroker distant =
        new ProbedBroker(
            1,
            time,
            () -> {
              CompletableFuture<DiskDelay> answer = new CompletableFuture<>();
              time.loop("network").schedule(() -> answer.complete(DiskDelay.NONE), 250 * MILLI);
              return answer;
            });
    for (int round = 0; round < 200; round++) {
      distant.nextRound();
      time.runFor(BrokerDelays.ROUND_NANOS);
    }

    assertThat(rule(distant.delays(), FAST).isSteady()).isTrue();
  }

  private static SlownessRule rule(BrokerDelays broker, BrokerDelays other) {
    return new SlownessRule(broker, List.of(FAST, other));
  }

  private static BrokerDelays flushing(long answerMillis, long flushMillis) {
    BrokerDelays delays = new BrokerDelays();
    for (int round = 0; round < 100; round++) {
      delays.answered(answerMillis * MILLI, new DiskDelay("/data", flushMillis * MILLI, 0));
    }
    return delays;
  }

  private static BrokerDelays refusing(int rounds) {
    BrokerDelays delays = answering(round -> 1);
    for (int round = 0; round < rounds; round++) {
      delays.failed();
    }
    return delays;
  }

  private static BrokerDelays answering(IntToLongFunction millisInRound) {
    BrokerDelays delays = new BrokerDelays();
    for (int round = 0; round < 100; round++) {
      delays.answered(millisInRound.applyAsLong(round) * MILLI, DiskDelay.NONE);
    }
    return delays;
  }
}
