package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.ManualClock;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigsImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PersistentMap;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.metadata.kv.AppliedLog;
import io.millrace.metadata.kv.KvFormat;
import io.millrace.metadata.record.RecoveryNotes;
import io.millrace.metadata.request.ReportLogs;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LogComparisonTest {
  @Test
  void runningBrokerThatNeverReports_delaysTheRecoveryByTenMinutes() {
    var command = KvFormat.command(1, 0);
    RecoveryNotes.begin(1, 1, Duration.ofSeconds(20), false)
        .forEach(change -> change.addTo(command));
    AppliedLog store = new AppliedLog(1);
    store.apply(1, command.build());
    var hung =
        PersistentMap.<Integer, BrokerImage>empty().with(2, SimulatedControllers.broker(2, true));
    var image =
        new MetadataImage(
            1, 1, new ClusterImage("c", hung), TopicsImage.EMPTY, ConfigsImage.EMPTY, 0);
    ManualClock clock = new ManualClock(0);
    List<Long> comparedAt = new ArrayList<>();
    var comparison =
        new LogComparison(
            store::view,
            clock,
            () -> Set.of(1, 2),
            (name, decide) -> {
              comparedAt.add(clock.wallMillis());
              return new CompletableFuture<>();
            });

    for (int minute = 0; minute < 20; minute++) {
      comparison.take(new ReportLogs(1, Uuid.ZERO, true, Map.of(), Map.of()), image);
      clock.advanceMillis(60_000);
    }

    assertThat(comparedAt).containsExactly(600_000L);
  }
}
