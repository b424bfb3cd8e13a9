package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.concurrent.ManualClock;
import io.millrace.concurrent.ManualLoop;
import io.millrace.log.directory.DirectoryLogManager;
import io.millrace.log.simulated.Batches;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.protocol.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Copies of a log in another directory, and how a restart handles them. */
class LogCopyTest {

  private static final TopicPartitionId ID = new TopicPartitionId(new Uuid(1, 1), "orders", 0);

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final ManualLoop append = new ManualLoop("append", clock);
  private final ManualLoop flush = new ManualLoop("flush", clock);
  private final ManualLoop readers = new ManualLoop("read", clock);
  private final SimulatedStorage first = new SimulatedStorage("first");
  private final SimulatedStorage second = new SimulatedStorage("second");
  private LogManager logs = open();

  private LogManager open() {
    return DirectoryLogManager.open(
        LogManagerConfig.DEFAULT, List.of(directory(first), directory(second)), clock);
  }

  private LogDirectory directory(SimulatedStorage storage) {
    return new LogDirectory(storage, append, List.of(flush), List.of(), readers);
  }

  private void restart() {
    logs.abandon();
    append.clear();
    flush.clear();
    logs = open();
  }

  private void write(PartitionLog log, int records) {
    for (int i = 0; i < records; i++) {
      log.appendAsLeader(Batches.of(clock.wallMillis(), "x"), 0);
    }
    ManualLoop.runAll(append, flush);
  }

  /** The directory that has the log. */
  private String home() {
    return logs.directories().stream()
        .filter(one -> one.logs().stream().anyMatch(log -> log.id().equals(ID)))
        .map(DirectoryStatus::path)
        .reduce("", (one, other) -> one + other);
  }

  private String other() {
    return logs.directories().stream()
        .map(DirectoryStatus::path)
        .filter(path -> !path.equals(home()))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void unfinishedCopy_isNotListed_andIsDeletedByARestart() {
    write(logs.getOrCreate(ID, LogConfig.DEFAULT), 3);
    String home = home();
    PartitionLog copy = logs.createCopy(ID, other(), LogConfig.DEFAULT);
    write(copy, 7);

    assertThat(logs.logs()).singleElement().matches(log -> log.logEndOffset() == 3);
    assertThatThrownBy(() -> logs.createCopy(ID, home, LogConfig.DEFAULT))
        .hasMessageContaining("already being copied");

    restart();
    assertThat(logs.logs()).singleElement().matches(log -> log.logEndOffset() == 3);
    assertThat(home()).isEqualTo(home);
    assertThat(logs.directories()).allMatch(one -> one.copies().isEmpty());
    logs.createCopy(ID, other(), LogConfig.DEFAULT);
  }

  @Test
  void completedCopy_replacesTheLog_evenAfterARestart() {
    write(logs.getOrCreate(ID, LogConfig.DEFAULT), 3);
    String target = other();
    PartitionLog copy = logs.createCopy(ID, target, LogConfig.DEFAULT);
    write(copy, 4);

    logs.replaceByCopy(ID, () -> assertThat(copy.isOffline()).isFalse());
    ManualLoop.runAll(append, flush);

    assertThat(logs.log("orders", 0)).isSameAs(copy);
    assertThat(home()).isEqualTo(target);
    restart();
    assertThat(home()).isEqualTo(target);
    assertThat(logs.logs()).singleElement().matches(log -> log.logEndOffset() == 4);
  }
}
