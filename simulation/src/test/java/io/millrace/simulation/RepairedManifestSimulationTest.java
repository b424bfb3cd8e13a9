package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.KvView;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The metadata and all logs have gone back, and the store has later uploads. */
class RepairedManifestSimulationTest {
  private static final long SEED = 1;

  @Test
  void replicasInSync_areComparedOnlyOnceTheirLeaderContinuesTheUploads() {
    Incident.playWithStore(
        SEED,
        incident -> {
          ClusterLife life = incident.life;
          incident.create(1, 1, 2, 3);
          incident.write(3);
          incident.pass(5);
          KvView backup = life.store();
          List<Machine.Copy> snapshots = life.machines.stream().map(Machine::copy).toList();
          incident.write(60);
          incident.pass(5);
          life.loseLeader();
          life.machines.forEach(machine -> machine.hold(false));
          for (int broker = 1; broker <= 3; broker++) {
            incident.restore(broker, snapshots.get(broker - 1));
          }
          life.disasters.recoverAndCheckNames(backup, true, Set.of(), Set.of());
          incident.await("an election", () -> incident.state().hasLeader());
          incident.pass(1);
          assertThat(incident.state().isr()).hasSize(3);

          // The logs have the same end, but the leader still waits for the newest manifest.
          assertThat(life.operator.read(incident.topic(), incident.state())).isNull();

          assertThat(life.operator.readRepaired(incident.topic()).get(0))
              .hasSize(3)
              .allSatisfy((broker, content) -> assertThat(content.stableEnd()).isGreaterThan(30));
        });
  }
}
