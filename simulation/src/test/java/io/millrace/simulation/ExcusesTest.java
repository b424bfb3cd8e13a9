package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.kv.KvView;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shows the loss behind each {@link Excuse}. If a scenario passes without its excuse, remove both.
 */
class ExcusesTest {

  private static final long SEED = 1;

  @ParameterizedTest
  @EnumSource
  void scenario_passesOnlyWithItsExcuse(Excuse excuse) {
    Consumer<Incident> refusal = incident -> incident.life.model.refuse(excuse);

    Incident.play(SEED, scenarioOf(excuse));

    assertThatThrownBy(() -> Incident.play(SEED, refusal.andThen(scenarioOf(excuse))))
        .hasMessageFindingMatch(
            excuse == Excuse.TOPIC_GIVEN_UP
                ? "clusterRecovers"
                : "nothingElseIsGone|noOffsetHasTwoValues");
  }

  @Test
  void undeletedLogThatIsDestroyedBeforeAnyRead_countsAsHarmedSetAsideCopy() {
    Consumer<Incident> refusal =
        incident -> incident.life.model.refuse(Excuse.SET_ASIDE_COPY_HARMED);

    Incident.play(SEED, ExcusesTest::undeletedLogIsRemoved);

    assertThatThrownBy(
            () -> Incident.play(SEED, refusal.andThen(ExcusesTest::undeletedLogIsRemoved)))
        .hasMessageContaining("nothingElseIsGone");
  }

  private static Consumer<Incident> scenarioOf(Excuse excuse) {
    return switch (excuse) {
      case EVERY_COPY_HARMED, UNCLEAN_ELECTION -> ExcusesTest::onlyDiskIsReplaced;
      case INTACT_COPIES_DOWN -> ExcusesTest::shortenedLogStartsAlone;
      case SET_ASIDE_COPY_HARMED -> ExcusesTest::diskWithSetAsideLogIsReplaced;
      case TOPIC_GIVEN_UP -> ExcusesTest::onlyCopyIsDamaged;
      case RECOVERY_WITHOUT_COPY -> ExcusesTest::newestLogMissesTheRecovery;
      case TWO_HISTORIES -> ExcusesTest::restoredNodesTakeWrites;
    };
  }

  private static void onlyDiskIsReplaced(Incident incident) {
    incident.create(1, 1);
    incident.write(3);
    incident.life.disasters.replaceDisk(incident.life.machine(1));
  }

  private static void onlyCopyIsDamaged(Incident incident) {
    incident.create(1, 1);
    incident.write(3);
    incident.stop(1);
    incident.damageFirstRecord(1);
  }

  private static void shortenedLogStartsAlone(Incident incident) {
    incident.create(1, 1, 2);
    incident.write(2);
    Machine.Copy shorter = incident.snapshot(1);
    incident.write(3);
    incident.crash(1, 2);
    incident.restoreUnnoticed(1, shorter);
    incident.start(1);
    incident.write(3);
  }

  private static void newestLogMissesTheRecovery(Incident incident) {
    incident.create(1, 2, 1);
    incident.write(2);
    KvView backup = incident.life.store();
    incident.stop(1);
    incident.write(3);
    incident.life.loseLeader();
    incident.life.machines.forEach(machine -> machine.hold(false));
    incident.life.disasters.recoverAndCheckNames(backup, false, Set.of(), Set.of(2));
    incident.write(3);
  }

  private static void diskWithSetAsideLogIsReplaced(Incident incident) {
    newestLogMissesTheRecovery(incident);
    incident.life.repair();
    incident.life.disasters.replaceDisk(incident.life.machine(2));
  }

  private static void undeletedLogIsRemoved(Incident incident) {
    ClusterLife life = incident.life;
    newestLogMissesTheRecovery(incident);
    life.repair();
    life.changes.undelete(life.changes.keptTopics().get(0).topicId(), "undeleted");
    incident.await("the undelete", () -> life.image().topics().topic("undeleted") != null);
    incident.pass(3);

    life.machines.forEach(machine -> machine.hold(true));
    for (Machine machine : life.machines) {
      Machine.Copy copy = machine.copy();
      for (int disk = 0; disk < copy.disks().size(); disk++) {
        if (copy.disks().get(disk).logs().files().containsKey("undeleted-0")) {
          new FileDamage(life, machine, copy, true, OptionalInt.of(disk)).removeLog("undeleted-0");
        }
      }
    }
  }

  private static void restoredNodesTakeWrites(Incident incident) {
    ClusterLife life = incident.life;
    incident.create(1, 1, 2);
    incident.write(2);
    Machine.Copy disk = incident.snapshot(1);
    KvView metadata = life.store();
    life.model.historiesPartAt(life.model.moment());
    incident.write(3);
    incident.pass(7);

    incident.restoreQuorumAndBroker(metadata, 1, disk);
    incident.write(3);

    life.loseLeader();
    incident.crash(1);
    life.disasters.recoverAndCheckNames(life.store(), false, Set.of(), Set.of());
    life.model.historiesAreMerged();
  }
}
