package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** After an unnoticed restore, a copy that expires can have committed records. */
class ExpiringCopySimulationTest {
  @Test
  void copy_staysUntilAllItsOffsetsAreDeleted() {
    Incident.play(
        1,
        incident -> {
          SimulatedNode follower = incident.life.machine(2).node;
          incident.create(1, 1, 2);
          incident.write(2);
          Machine.Copy older = incident.snapshot(1);
          incident.write(3);
          incident.crash(2);
          incident.await("1 is alone", () -> !incident.state().isElectable(2));
          incident.crash(1);
          incident.restoreUnnoticed(1, older);
          incident.start(1);
          incident.write(4);
          incident.start(2);
          incident.await("2 is in sync", () -> incident.state().isr().contains(2));

          incident.life.writers.deleteRecords(incident.leader(), 4);
          incident.pass(5);
          assertThat(follower.setAsideLogs())
              .singleElement()
              .matches(
                  log -> log.expiry() != null && log.startOffset() == 2 && log.endOffset() == 5);

          incident.life.writers.deleteRecords(incident.leader(), 5);
          incident.pass(5);
          assertThat(follower.setAsideLogs()).isEmpty();
        });
  }
}
