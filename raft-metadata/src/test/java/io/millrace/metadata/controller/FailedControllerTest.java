package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.SimulatedControllers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.kv.KvFormat;
import io.millrace.metadata.kv.MetadataLog;
import io.millrace.metadata.kv.proto.KvCommand;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.simulation.SimulatedQuorum;
import io.millrace.metadata.simulation.SimulatedQuorum.Weather;
import io.millrace.metadata.simulation.SimulatedScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FailedControllerTest {
  @Test
  void controllerWhoseTaskFails_resigns_andCanLeadAgainLater() {
    SimulatedControllers cluster = new SimulatedControllers(1, Weather.FAIR);
    cluster.quorum.elect(1);
    cluster.startBroker(11);
    cluster.awaitActive(11);

    cluster.leader().taskFailed(new IllegalStateException("a bug"));
    cluster.startBroker(12);
    cluster.awaitActive(12);
    assertThat(cluster.quorum.leader()).isNotEqualTo(1);

    cluster.time.runFor(5 * SECOND);
    cluster.quorum.elect(1);
    cluster.startBroker(13);
    cluster.awaitActive(11, 12, 13);
  }

  @Test
  void failedReplay_leavesNoGapInTheImage() {
    SplittableRandom random = new SplittableRandom(1);
    SimulatedScheduler time = new SimulatedScheduler(random);
    SimulatedQuorum quorum = new SimulatedQuorum(time.loop("quorum"), random, Weather.FAIR);
    List<MetadataImage> images = new ArrayList<>();
    new LogReplay(
            quorum.node(2),
            time.loop("controller"),
            step -> images.add(step.image()),
            term -> {},
            why -> {})
        .load();
    MetadataLog leader = quorum.node(1);
    quorum.elect(1);
    time.runFor(SECOND);

    KvCommand.Builder invalid = KvFormat.command(quorum.term(), 0);
    MetadataChange.put(new MetadataRecord.ProducerIdsRecord(42)).addTo(invalid);
    MetadataChange.put(new MetadataRecord.BrokerStateRecord(9, true, false)).addTo(invalid);
    leader.propose(invalid.build());
    assertThatThrownBy(() -> time.runFor(SECOND))
        .hasStackTraceContaining("without its registration");
    leader.propose(KvFormat.command(quorum.term(), 1).addDeletes("/brokers/9/state").build());
    time.runFor(5 * SECOND);

    assertThat(images).extracting(MetadataImage::nextProducerId).containsExactly(0L, 42L);
  }
}
