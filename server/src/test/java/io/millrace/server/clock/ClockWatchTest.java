package io.millrace.server.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.ManualClock;
import io.millrace.concurrent.ManualLoop;
import io.millrace.concurrent.ShiftedClock;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.BrokerStorage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.network.ConnectionException;
import io.millrace.protocol.network.ConnectionException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 is under test, with {@code clock.jump.hold.ms=0}. The others have right clocks. */
class ClockWatchTest {
  private static final Duration MONTH = Duration.ofDays(30);

  @TempDir Path directory;

  private final ManualClock truth = new ManualClock(1_800_000_000_000L);
  private final ShiftedClock machine = new ShiftedClock(truth);
  private final ManualLoop loop = new ManualLoop("clock", truth);
  private CheckedClock clock = new CheckedClock(machine);
  private ClusterImage cluster = ClusterImage.EMPTY;
  private @Nullable Kind failure;

  private void register(int... ids) {
    for (int id : ids) {
      Uuid any = new Uuid(5, id);
      var broker =
          new BrokerImage(id, 1, any, any, null, List.of(), false, false, BrokerStorage.WELL);
      cluster = new ClusterImage("id", cluster.brokers().with(id, broker));
    }
  }

  private CompletableFuture<Long> ask(int broker) {
    CompletableFuture<Long> sent =
        failure == null
            ? CompletableFuture.completedFuture(truth.wallMillis())
            : CompletableFuture.failedFuture(new ConnectionException(failure, "broker " + broker));
    return sent.thenApply(time -> time);
  }

  private void start() {
    loop.clear();
    clock = new CheckedClock(machine);
    var watch =
        new ClockWatch(clock, 1, () -> cluster, this::ask, List.of(directory), () -> 0, loop);
    watch.recall();
    watch.start();
  }

  /** Lets time pass, and checks before each step that nothing could expire early. */
  private void passSafely(int seconds) {
    for (int step = 0; step < seconds * 2; step++) {
      assertThat(clock.earliestMillis()).isLessThanOrEqualTo(truth.wallMillis());
      loop.advanceMillis(500);
    }
  }

  @Test
  void firstBrokerWithAWrongClock_neverExpiresEarlyOnceAnotherHasRegistered() {
    machine.setError(MONTH);
    register(1);
    start();
    loop.advanceMillis(45_000);
    assertThat(clock.earliestMillis()).isEqualTo(machine.wallMillis());

    register(2, 3);
    passSafely(3);
    assertThat(clock.earliestMillis()).isEqualTo(truth.wallMillis());

    start();
    passSafely(3);
    assertThat(clock.earliestMillis()).isEqualTo(truth.wallMillis());
  }

  @Test
  void timeStoredByTheFormerRelease_waitsForAnotherBroker_andTheWaitIsReported()
      throws IOException {
    machine.setError(MONTH);
    Files.writeString(
        directory.resolve(ClockFile.NAME), Instant.ofEpochMilli(machine.wallMillis()) + "\n");
    register(1, 2);
    failure = Kind.NOT_CONNECTED;
    start();
    passSafely(20);
    assertThat(clock.doubt()).isNull();
    passSafely(20);
    assertThat(clock.doubt()).contains("no other broker has confirmed");

    machine.setError(Duration.ZERO);
    failure = null;
    passSafely(3);
    assertThat(clock.doubt()).isNull();
    assertThat(clock.earliestMillis()).isEqualTo(truth.wallMillis());
  }

  @Test
  void confirmedTime_isStoredAtOnce_andExpiresDataWhileTheOthersAreDown() {
    register(1);
    start();
    passSafely(3);
    register(2);
    passSafely(3);

    failure = Kind.NOT_CONNECTED;
    start();
    passSafely(40);
    assertThat(clock.doubt()).isNull();
    assertThat(clock.earliestMillis()).isEqualTo(truth.wallMillis());
  }

  @Test
  void brokersThatCannotTellTheTime_areNotWaitedFor() {
    register(1, 2, 3);
    failure = Kind.UNSUPPORTED_VERSION;
    start();
    passSafely(3);
    failure = Kind.NOT_CONNECTED; // stopped for their upgrade
    passSafely(60);

    assertThat(clock.doubt()).isNull();
    assertThat(clock.earliestMillis()).isEqualTo(truth.wallMillis());
  }
}
