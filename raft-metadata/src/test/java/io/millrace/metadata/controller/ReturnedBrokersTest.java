package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PersistentMap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * When leadership is given back to a restarted broker. Times are nanoseconds of a clock that starts
 * at 0.
 */
class ReturnedBrokersTest {

  private static final long SECOND = 1_000_000_000L;

  private final ReturnedBrokers returned = new ReturnedBrokers(10 * SECOND, 300 * SECOND);
  private long now;
  private boolean inSync = true;

  private static ClusterImage cluster(BrokerImage... brokers) {
    PersistentMap<Integer, BrokerImage> map = PersistentMap.empty();
    for (BrokerImage broker : brokers) {
      map = map.with(broker.id(), broker);
    }
    return new ClusterImage("c", map);
  }

  private void observe(long epoch, boolean fenced) {
    returned.observe(cluster(SimulatedControllers.broker(1, epoch, fenced)), id -> false, now);
  }

  /** Advances the time, and returns the seconds at which the broker was due. */
  private List<Long> dueUntil(long second) {
    return dueUntil(second, () -> {});
  }

  private List<Long> dueUntil(long second, Runnable eachSecond) {
    List<Long> due = new ArrayList<>();
    while (now < second * SECOND) {
      now += SECOND;
      eachSecond.run();
      if (returned.due(id -> inSync, Integer.MAX_VALUE, now).contains(1)) {
        due.add(now / SECOND);
      }
    }
    return due;
  }

  @Test
  void restartedBroker_isDueAfterAWhile_andThenEveryTwoSeconds() {
    observe(5, false);
    assertThat(dueUntil(14)).containsExactly(10L, 12L, 14L);

    returned.ended(1, now);
    observe(5, false);
    assertThat(dueUntil(100)).isEmpty();
  }

  @Test
  void brokerThatStopsAgain_isNotDue() {
    observe(5, false);
    observe(5, true);

    assertThat(dueUntil(20)).isEmpty();
  }

  @Test
  void newRegistrationOfABroker_startsTheWaitAgain() {
    observe(5, false);
    dueUntil(9);
    observe(6, false);
    returned.ended(1, now); // the late answer to a step for the former registration

    assertThat(dueUntil(19)).containsExactly(19L);
  }

  @Test
  void flappingBroker_isGivenLeadershipOncePerInterval() {
    observe(5, false);
    assertThat(dueUntil(10)).containsExactly(10L);
    returned.given(1, now);
    returned.ended(1, now);

    dueUntil(20);
    observe(5, true);
    observe(6, false);

    assertThat(dueUntil(310)).containsExactly(310L);
  }

  @Test
  void brokerThatCatchesUpLate_mustStayInSyncForFiveSeconds() {
    observe(5, false);
    inSync = false;
    dueUntil(20);
    inSync = true;

    assertThat(dueUntil(26)).containsExactly(26L);
  }

  @Test
  void brokerThatIsNeverInSyncEverywhere_isDueAfterAnInterval() {
    observe(5, false);
    inSync = false;

    assertThat(dueUntil(305)).containsExactly(305L);
  }

  @Test
  void slownessDuringTheWarmUp_doesNotDelayTheBroker() {
    observe(5, false);
    dueUntil(7, () -> returned.unsteady(1, now));

    assertThat(dueUntil(10)).containsExactly(10L);
  }

  @Test
  void brokerThatWasSlowForLong_mustBeQuickForTenSeconds() {
    observe(5, false);
    assertThat(dueUntil(40, () -> returned.unsteady(1, now))).isEmpty();

    assertThat(dueUntil(50)).containsExactly(50L);
  }

  @Test
  void brokerThatIsAlwaysALittleSlow_isDueAfterFiveMinutes() {
    observe(5, false);

    assertThat(dueUntil(300, () -> returned.unsteady(1, now))).containsExactly(300L);
  }
}
