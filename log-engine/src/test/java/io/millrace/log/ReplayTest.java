package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.common.concurrent.ManualLoop;
import io.millrace.log.DiskMeter.Work;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.simulated.Batches;
import io.millrace.log.simulated.Logs;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.LogStorage;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.RecordBatch;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a reader of old records and a producer beside that reader ask of the disk. */
final class ReplayTest {

  private static final String SEGMENT = "orders-3/" + SegmentFiles.name(0, SegmentFiles.LOG);
  private static final String BATCH = "x".repeat(16_000);
  private static final int OLD_BATCHES = 150;
  private static final int FETCH_BYTES = 100_000;

  private record Access(String kind, long from, long to) {}

  private final LogFixture fixture = new LogFixture();
  private final List<Access> accesses = new ArrayList<>();
  private boolean pacesReads = true;
  private boolean failsFlushes;
  private DiskWork duringLoad = () -> {};

  @BeforeEach
  void writeOldRecords() {
    fixture.journal = new JournalConfig(256 << 20, 0, () -> true, () -> pacesReads, _ -> false);
    fixture.storage = (LogStorage) watch(LogStorage.class, fixture.disk);
    for (int i = 0; i < OLD_BATCHES; i++) {
      fixture.log.appendAsLeader(Batches.of(0, BATCH), LogFixture.EPOCH);
    }
    fixture.run();
    fixture.stopAndReopen();
    fixture.append("new");
    fixture.awaitWriteBehind();
    fixture.run();
    accesses.clear();
  }

  /** A region of large batches has no index page, so a read scans from the region's start. */
  @ParameterizedTest
  @CsvSource({"16000, 250000", "130000, 1400000", "700000, 1700000"})
  void load_comesFirst_andCoversAllReadsButLittleMore(int batchBytes, long mostBytes) {
    long first = fixture.log.logEndOffset();
    for (int bytes = 0; bytes < 4_000_000; bytes += batchBytes) {
      fixture.append("x".repeat(batchBytes));
    }
    fixture.stopAndReopen();

    for (long offset = first + 2; offset < fixture.log.logEndOffset(); offset++) {
      accesses.clear();
      fetch(offset).asRecords().release();

      Access load = accesses.get(0);
      assertThat(load.kind()).isEqualTo("load");
      assertThat(load.to() - load.from()).isLessThan(mostBytes);
      assertThat(accesses).allMatch(read -> read.from() >= load.from() && read.to() <= load.to());
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 0, 1300000", "true, 3000000, 3100000"})
  void batchAboveTheLimit_isLoadedOnlyIfTheResponseCanTakeIt(
      boolean minOneBatch, long leastBytes, long mostBytes) {
    long offset = fixture.log.logEndOffset();
    fixture.log.appendAsFollower(largeCopyAt(offset), Work.PRODUCERS);
    fixture.stopAndReopen();
    accesses.clear();

    fixture.log.loadForFetch(offset, FETCH_BYTES, minOneBatch, false).join();

    Access load = accesses.get(0);
    assertThat(load.kind()).isEqualTo("load");
    assertThat(load.to() - load.from()).isBetween(leastBytes, mostBytes);
  }

  /** A follower takes a batch of any size. */
  private static MemoryRecords largeCopyAt(long offset) {
    MemoryRecords records = Batches.of(0, "x".repeat(3_000_000));
    RecordBatch batch = records.batches().iterator().next();
    batch.setBaseOffset(offset);
    batch.setPartitionLeaderEpoch(LogFixture.EPOCH);
    return records;
  }

  @Test
  void withoutPacing_theKernelReadsAhead() {
    pacesReads = false;

    fetch(0).asRecords().release();

    assertThat(count("read")).isPositive();
    assertThat(count("load")).isZero();
  }

  @Test
  void badSectorInALoad_failsOnlyItsBatch() throws IOException {
    fixture.disk.breakSector(SEGMENT, 40_000);

    assertThat(((LogRead.Data) fetch(0)).nextOffset()).isEqualTo(2);
    assertThat(fetch(2)).isInstanceOf(LogRead.Failed.class);
    fixture.run();
    assertThat(fixture.log.damage()).contains("offset 2");
  }

  @Test
  void truncationDuringALoad_isNoDamage() {
    duringLoad = () -> fixture.log.truncateTo(3);

    assertThat(((LogRead.Data) fetch(0)).nextOffset()).isEqualTo(3);
    fixture.run();
    assertThat(fixture.log.damage()).isNull();
  }

  @Test
  void recentRecordsThatALoadBringsBack_areChecked() throws IOException {
    fixture.managerConfig = Logs.config(fixture.config, 0, 60_000, 60_000, 60_000);
    fixture.stopAndReopen();
    long recent = fixture.log.logEndOffset();
    long position = fixture.log.sizeInBytes();
    fixture.append(BATCH);
    fixture.awaitWriteBehind();
    fixture.run();
    fixture.disk.corrupt(SEGMENT, position + 1_000);
    duringLoad = () -> fixture.disk.setCached(true);

    assertThat(fetch(recent)).isInstanceOf(LogRead.Failed.class);
  }

  @ParameterizedTest
  @CsvSource({"false, true, 3", "true, true, 0", "false, false, 0"})
  void segmentIsFlushedInPieces_onlyBesideAPacedReaderOfTheDisk(
      boolean cached, boolean paced, int flushes) {
    pacesReads = paced;
    fixture.disk.setCached(cached);
    fetch(0).asRecords().release();

    produce(60);

    assertThat(count("force")).isEqualTo(flushes);
  }

  @Test
  void failedFlushOfAPiece_takesTheLogOffline_andLosesNoAcknowledgedRecord() {
    fetch(0).asRecords().release();
    fixture.storage = fixture.disk;
    failsFlushes = true;
    for (int i = 0; i < 60 && count("force") == 0; i++) {
      fixture.append(BATCH);
    }
    assertThat(fixture.log.isOffline()).isTrue();
    long acknowledged = fixture.log.durableEndOffset();

    fixture.crashAndReopen();

    assertThat(acknowledged).isGreaterThan(OLD_BATCHES + 16);
    assertThat(fixture.values()).hasSizeGreaterThanOrEqualTo((int) acknowledged);
  }

  @Test
  void fiveBatchesAfterAStall_goToTheJournalOfABusyDisk() {
    PartitionLog other =
        fixture.manager.getOrCreate(
            new TopicPartitionId(LogFixture.ID.topicId(), "orders", 4), fixture.config);
    fixture.run();
    other.appendAsLeader(Batches.of(0, "x".repeat(500_000)), LogFixture.EPOCH);
    ManualLoop.runAll(fixture.appendLoop);

    for (int i = 0; i < 5; i++) {
      fixture.log.appendAsLeader(Batches.of(0, BATCH), LogFixture.EPOCH);
    }
    fixture.run();

    assertThat(fixture.log.durableEndOffset()).isEqualTo(OLD_BATCHES + 6);
    assertThat(count("force")).isZero();
  }

  private void produce(int batches) {
    for (int i = 0; i < batches; i++) {
      fixture.append(BATCH);
    }
  }

  private LogRead fetch(long offset) {
    fixture.log.load(offset, FETCH_BYTES).join();
    fixture.log.setHighWatermark(fixture.log.logEndOffset());
    return fixture.log.readAtRandom(offset, FETCH_BYTES, false);
  }

  private long count(String kind) {
    return accesses.stream().filter(access -> access.kind().equals(kind)).count();
  }

  private Object watch(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          if (target instanceof LogFile file) {
            note(file, method.getName(), arguments);
          }
          try {
            Object result = method.invoke(target, arguments);
            boolean isSegment = result instanceof LogFile && arguments[0].equals(SEGMENT);
            return isSegment ? watch(LogFile.class, result) : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  private void note(LogFile file, String kind, Object[] arguments) throws IOException {
    if (kind.equals("load")) {
      long from = (long) arguments[0];
      accesses.add(new Access(kind, from, from + (int) arguments[1]));
      duringLoad.run();
    } else if (kind.equals("read")) {
      long from = (long) arguments[1];
      long to = Math.min(file.size(), from + ((ByteBuffer) arguments[0]).remaining());
      accesses.add(new Access(kind, from, to));
    } else if (kind.equals("force")) {
      accesses.add(new Access(kind, 0, 0));
      if (failsFlushes) {
        throw new IOException("Input/output error");
      }
    }
  }
}
