package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.follower.MovePace.Speed;
import io.millrace.replication.follower.SharedDiskModel.Disk;
import io.millrace.replication.follower.SharedDiskModel.Load;
import io.millrace.replication.follower.SharedDiskModel.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How moves and producers divide a disk between them. */
class MovePaceModelTest {

  private static Result run(Disk disk, Load load, int leaders) {
    return new SharedDiskModel(disk).withMoves(Speed.GENTLE, leaders).run(load);
  }

  @ParameterizedTest
  @CsvSource({"FAST,1", "FAST,4", "THROTTLED,1", "THROTTLED,4"})
  void trickle_hardlySlowsAMove(Disk disk, int leaders) {
    assertThat(run(disk, Load.TRICKLE, leaders).gentleShare())
        .isGreaterThan(0.8 * run(disk, Load.NONE, leaders).gentleShare());
  }

  @ParameterizedTest
  @CsvSource({"FAST,1", "FAST,4", "THROTTLED,1", "THROTTLED,4"})
  void steadyLoad_leavesMuchOfTheDiskToAMove_andStaysQuick(Disk disk, int leaders) {
    Result result = run(disk, Load.STEADY, leaders);

    assertThat(result.gentleShare()).isGreaterThan(0.4);
    assertThat(result.meanMillis()).isLessThan(3 * run(disk, Load.STEADY, 0).meanMillis());
  }

  @ParameterizedTest
  @CsvSource({"FAST,1", "FAST,4", "THROTTLED,1", "THROTTLED,4"})
  void saturatingLoad_keepsMostOfTheDisk_butTheMoveContinues(Disk disk, int leaders) {
    Result result = run(disk, Load.SATURATING, leaders);

    assertThat(result.clientShare()).isGreaterThan(0.7);
    assertThat(result.gentleShare()).isPositive();
  }

  @Test
  void latency_doesNotCreepUpDuringALongMove() {
    var model = new SharedDiskModel(Disk.THROTTLED).withMoves(Speed.GENTLE, 2);
    double first = model.run(Load.STEADY).meanMillis();

    for (int i = 0; i < 10; i++) {
      assertThat(model.run(Load.STEADY).meanMillis()).isLessThan(1.2 * first);
    }
  }

  @ParameterizedTest
  @EnumSource
  void pace_followsAChangingLoad(Disk disk) {
    var model = new SharedDiskModel(disk).withMoves(Speed.GENTLE, 4);

    assertThat(model.run(Load.NONE).gentleShare()).isGreaterThan(0.9);
    assertThat(model.run(Load.SATURATING).clientShare()).isGreaterThan(0.7);
    assertThat(model.run(Load.STEADY).meanMillis())
        .isLessThan(3 * run(disk, Load.STEADY, 0).meanMillis());
    assertThat(model.run(Load.NONE).gentleShare()).isGreaterThan(0.9);
  }

  @ParameterizedTest
  @EnumSource
  void missingCopy_comesFirst(Load load) {
    for (Disk disk : Disk.values()) {
      Result result =
          new SharedDiskModel(disk).withMoves(Speed.GENTLE, 2).withMoves(Speed.URGENT, 1).run(load);

      assertThat(result.urgentShare()).isGreaterThan(2 * result.gentleShare());
    }
  }
}
