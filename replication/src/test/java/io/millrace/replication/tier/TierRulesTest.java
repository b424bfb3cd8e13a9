package io.millrace.replication.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.CompactionConfig;
import io.millrace.log.LocalSegment;
import io.millrace.log.LogConfig;
import io.millrace.log.QueueHold;
import io.millrace.log.TierConfig;
import io.millrace.metadata.image.RemoteLog;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Offsets 0 to 20 are uploaded, and 20 to 40 are only local. Each segment has 10 records and 100
 * bytes. Their newest records are 400, 300, 200 and 100 ms old.
 */
class TierRulesTest {
  private static final long NOW_MS = 1_000;
  private static final long NONE = -1;
  private static final long ALL_FINISHED = Long.MAX_VALUE;
  private static final Manifest MANIFEST =
      new Manifest(
          "m",
          0,
          0,
          List.of(
              new Extent("a", false, 0, 10, 100, 600, 600),
              new Extent("b", false, 10, 20, 100, 700, 700)),
          EndState.EMPTY);

  private record Segment(long baseOffset, long sizeInBytes, long newestMs, long modifiedMs)
      implements LocalSegment {
    @Override
    public long endOffset() {
      return baseOffset + 10;
    }

    @Override
    public long firstAppendMs() {
      return -1;
    }

    @Override
    public Content verify(long fromOffset) {
      throw new AssertionError("the rules read no records");
    }
  }

  private List<LocalSegment> local =
      List.of(new Segment(20, 100, 800, 850), new Segment(30, 100, 900, 900));
  private long settledEnd = 40;
  private boolean delete = true;
  private QueueHold hold = QueueHold.NONE;
  private TierConfig tier = copyLag(0, NONE);

  private static TierConfig copyLag(long millis, long bytes) {
    return new TierConfig(true, true, NONE, NONE, millis, bytes);
  }

  private TierRules rules(long retentionMs, long retentionBytes) {
    var config =
        new LogConfig(
            1_000,
            1_000,
            retentionMs,
            retentionBytes,
            delete,
            1_000,
            false,
            true,
            0,
            0,
            CompactionConfig.DISABLED,
            hold,
            tier);
    return new TierRules(config, local, settledEnd, NOW_MS);
  }

  private long start(long retentionMs, long retentionBytes, long unfinishedFrom)
      throws IOException {
    return rules(retentionMs, retentionBytes).startAfterRetention(MANIFEST, 0, unfinishedFrom);
  }

  private List<Long> due(long startOffset, long lastStableOffset, boolean urgent)
      throws IOException {
    return rules(NONE, NONE).due(startOffset, lastStableOffset, urgent).stream()
        .map(LocalSegment::baseOffset)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"-1, 0", "400, 0", "399, 10", "200, 20", "199, 30", "0, 40"})
  void segment_expiresWhenItsNewestRecordIsOlderThanTheRetention(long retentionMs, long start)
      throws IOException {
    assertThat(start(retentionMs, NONE, ALL_FINISHED)).isEqualTo(start);
  }

  @ParameterizedTest
  @CsvSource({"301, 0", "300, 10", "101, 20", "100, 30", "0, 40"})
  void segment_expiresWhenTheLaterSegmentsFillTheRetainedSize(long retentionBytes, long start)
      throws IOException {
    assertThat(start(NONE, retentionBytes, ALL_FINISHED)).isEqualTo(start);
  }

  @Test
  void unsettledSegment_doesNotExpire() throws IOException {
    settledEnd = 39;

    assertThat(start(0, 0, ALL_FINISHED)).isEqualTo(30);
  }

  @Test
  void topicWithoutTheDeletePolicy_keepsEverything() throws IOException {
    delete = false;

    assertThat(start(0, 0, ALL_FINISHED)).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {10, 30})
  void unfinishedMessages_areSparedOnlyByTheLimitThatTheQueueHolds(long unfinishedFrom)
      throws IOException {
    hold = new QueueHold(true, false, false);
    assertThat(start(0, NONE, unfinishedFrom)).isEqualTo(unfinishedFrom);
    assertThat(start(NONE, 0, unfinishedFrom)).isEqualTo(40);

    hold = new QueueHold(false, true, false);
    assertThat(start(0, NONE, unfinishedFrom)).isEqualTo(40);
    assertThat(start(NONE, 0, unfinishedFrom)).isEqualTo(unfinishedFrom);
  }

  @Test
  void withoutAManifest_uploadsExpireOnlyByTheAgeOrSizeOfTheLocalSegments() throws IOException {
    RemoteLog remote = new RemoteLog(1, "m", 5, 20, 0, 200);

    assertThat(rules(150, 201).startWithoutManifest(remote, 5, ALL_FINISHED)).isEqualTo(5);
    assertThat(rules(149, NONE).startWithoutManifest(remote, 5, ALL_FINISHED)).isEqualTo(30);
    assertThat(rules(NONE, 200).startWithoutManifest(remote, 5, ALL_FINISHED)).isEqualTo(20);

    local = List.of();
    assertThat(rules(0, 0).startWithoutManifest(remote, 5, ALL_FINISHED)).isEqualTo(5);
  }

  @Test
  void withoutAManifest_recordsBeforeTheLocalLogCountAsUploads_evenIfTheMetadataListNone()
      throws IOException {
    // The first segment has old timestamps, but was written only 50 ms ago.
    local = List.of(new Segment(20, 100, 800, 950), new Segment(30, 100, 900, 950));
    RemoteLog outdated = new RemoteLog(1, "m", 10, 10, 0, 0);

    assertThat(rules(150, NONE).startWithoutManifest(RemoteLog.NONE, 20, ALL_FINISHED))
        .isEqualTo(20);
    assertThat(rules(150, NONE).startWithoutManifest(outdated, 20, ALL_FINISHED)).isEqualTo(20);
    assertThat(rules(49, NONE).startWithoutManifest(outdated, 20, ALL_FINISHED)).isEqualTo(40);
    assertThat(rules(NONE, 100).startWithoutManifest(outdated, 20, ALL_FINISHED)).isEqualTo(30);
    assertThat(rules(150, NONE).startWithoutManifest(outdated.startingAt(20), 20, ALL_FINISHED))
        .isEqualTo(30);
  }

  @Test
  void upload_takesOnlySettledAndStableSegmentsThatHaveNotExpired() throws IOException {
    assertThat(due(29, 40, false)).containsExactly(20L, 30L);
    assertThat(due(30, 40, false)).containsExactly(30L);
    assertThat(due(0, 39, true)).containsExactly(20L);

    settledEnd = 39;
    assertThat(due(0, 40, true)).containsExactly(20L);

    tier = TierConfig.DISABLED;
    assertThat(due(0, 40, true)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"201, -1, 0", "200, -1, 1", "-1, 101, 0", "-1, 100, 1", "-1, 0, 2"})
  void upload_waitsForTheCopyLag_unlessItIsUrgent(long lagMs, long lagBytes, int segments)
      throws IOException {
    tier = copyLag(lagMs, lagBytes);

    assertThat(due(0, 40, false)).hasSize(segments);
    assertThat(due(0, 40, true)).hasSize(2);
  }

  @Test
  void segmentWithAFutureTimestamp_waitsFromItsLastWrite() throws IOException {
    tier = copyLag(100, NONE);
    local = List.of(new Segment(20, 100, NOW_MS + 1, 900), new Segment(30, 100, NOW_MS, 900));

    assertThat(due(0, 40, false)).containsExactly(20L);
  }

  @ParameterizedTest
  @CsvSource({"1, 16", "128, 2"})
  void oneManifest_addsALimitedNumberOfSegmentsAndBytes(long megabytes, int segments)
      throws IOException {
    local =
        LongStream.range(0, 20)
            .<LocalSegment>mapToObj(i -> new Segment(10 * i, megabytes << 20, 0, 0))
            .toList();
    settledEnd = 200;

    assertThat(due(0, 200, false)).hasSize(segments);
  }
}
