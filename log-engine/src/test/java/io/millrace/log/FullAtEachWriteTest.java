package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.storage.DiskFullException;
import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.LogStorage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The disk fills at each write, creation and rename of a log's life in turn, and stays full. When
 * there is space again, the log must open without damage, and with its acknowledged records.
 */
final class FullAtEachWriteTest {

  private final Set<String> failedFiles = new TreeSet<>();
  private final Map<Long, String> acknowledged = new TreeMap<>();
  private long changesLeft;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acknowledgedRecordsSurvive(boolean losesPower) {
    for (int step = 0; ; step++) {
      LogFixture fixture = CompactedLog.open("segment.bytes", "300");
      fixture.storage = filling(LogStorage.class, fixture.disk, "");
      acknowledged.clear();
      changesLeft = step;
      try {
        live(fixture);
      } catch (LogStorageException e) {
        assertThat(changesLeft).as(e.toString()).isNegative();
      }
      fixture.run();
      boolean wasFull = changesLeft < 0;
      assertThat(fixture.manager.directories())
          .as("step %d", step)
          .allMatch(one -> one.isOnline() || one.full());

      changesLeft = Long.MAX_VALUE;
      if (losesPower) {
        fixture.crashAndReopen();
      } else {
        fixture.killAndReopen();
      }

      assertThat(fixture.log.damage()).as("step %d", step).isNull();
      assertThat(fixture.values()).as("step %d", step).containsAll(acknowledged.values());
      fixture.manager.abandon();
      if (!wasFull) {
        break;
      }
    }
    assertThat(String.join(" ", failedFiles))
        .contains(
            "journal.",
            ".log",
            ".index",
            ".snapshot",
            ".cleaned",
            "leader-epoch",
            "offsets-checkpoint",
            "partition.metadata",
            ".clean-shutdown");
  }

  private void live(LogFixture fixture) {
    fixture.stopAndReopen();
    fixture.manager.getOrCreate(new TopicPartitionId(new Uuid(1, 3), "bills", 0), fixture.config);
    append(fixture, 6);
    fixture.commitAndCheckpoint(); // and compacts
    long end = fixture.log.logEndOffset();
    append(fixture, 3);
    acknowledged.keySet().removeIf(offset -> offset >= end || offset < 4);
    fixture.log.truncateTo(end);
    fixture.log.advanceLogStart(4);
    append(fixture, 1);
    fixture.killAndReopen();
    append(fixture, 1);
    fixture.stopAndReopen();
  }

  /** Each record that must stay is followed by one that compaction can remove. */
  private void append(LogFixture fixture, int count) {
    for (int i = 0; i < count && !fixture.log.isOffline(); i++) {
      long offset = fixture.log.logEndOffset();
      put(fixture, "v" + offset);
      if (fixture.log.durableEndOffset() > offset) {
        acknowledged.put(offset, "v" + offset);
      }
      put(fixture, "repeated");
    }
  }

  private static void put(LogFixture fixture, String keyAndValue) {
    byte[] bytes = keyAndValue.getBytes(StandardCharsets.UTF_8);
    fixture.append(
        new RecordBatchBuilder(1024).append(fixture.clock.wallMillis(), bytes, bytes).build());
  }

  private <T> T filling(Class<T> type, T target, String path) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("equals")) {
            return proxy == arguments[0];
          }
          if (needsSpace(target, method.getName(), arguments) && --changesLeft < 0) {
            if (target instanceof LogFile file) {
              ByteBuffer bytes = (ByteBuffer) arguments[0];
              file.write(bytes.slice(bytes.position(), bytes.remaining() / 2), (long) arguments[1]);
            }
            failedFiles.add(path.isEmpty() ? (String) arguments[0] : path);
            throw new DiskFullException("No space left on device", null);
          }
          try {
            Object result = method.invoke(target, arguments);
            return result instanceof LogFile file
                ? filling(LogFile.class, file, (String) arguments[0])
                : result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static boolean needsSpace(Object target, String method, Object[] arguments)
      throws IOException {
    return switch (method) {
      case "write", "rename", "createDirectory" -> true;
      case "open", "openCached" ->
          (boolean) arguments[1] && !((LogStorage) target).exists((String) arguments[0]);
      default -> false;
    };
  }
}
