package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.KvView;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The metadata go back in time, so that one leader epoch stands for different records. */
class TwoHistoriesSimulationTest {
  @Test
  void diskOfTheLosingHistory_returnsAfterTheRecovery() {
    Incident.play(
        1,
        incident -> {
          ClusterLife life = incident.life;
          incident.create(1, 1, 2);
          KvView metadata = life.store();
          Machine.Copy first = incident.snapshot(1);
          Machine.Copy second = incident.snapshot(2);
          long moment = life.model.moment();
          restartBoth(incident);
          incident.write(2);
          int epoch = incident.state().leaderEpoch();
          incident.pass(4);
          Machine.Copy losing = incident.snapshot(2);

          life.model.quorumLost(Set.of(), Set.of(1, 2), Set.of());
          life.model.historiesPartAt(moment);
          life.loseLeader();
          life.machines.forEach(machine -> machine.hold(false));
          life.disasters.rewindQuorum(metadata);
          life.machine(1).restore(first);
          life.machine(2).restore(second);
          restartBoth(incident);
          incident.write(4);
          assertThat(incident.state().leaderEpoch()).isEqualTo(epoch);
          life.machine(3).release();
          incident.await("the divergence", () -> life.machine(3).run().hasDiverged());
          life.loseLeader();
          life.machines.forEach(machine -> machine.hold(false));
          life.disasters.recoverAndCheckNames(life.store(), false, Set.of(), Set.of());
          life.model.historiesAreMerged();
          life.repair();

          incident.crash(2);
          incident.restore(2, losing);
          incident.start(2);
        });
  }

  /** Leads to the same leader epoch in both histories. */
  private static void restartBoth(Incident incident) {
    incident.crash(1, 2);
    incident.start(1, 2);
    incident.await("both are in sync", () -> incident.state().isr().size() == 2);
    incident.pass(3); // for the preferred leader
  }
}
