package io.millrace.log.segment;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.segment.SparseIndex.Entry;
import io.millrace.log.segment.SparseIndex.Key;
import io.millrace.log.storage.AtomicFile;
import io.millrace.log.storage.FileLogStorage;
import io.millrace.log.storage.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sparse file stands for the segment. It has only the offsets that a test looks up. */
final class SegmentIndexTest {
  @TempDir Path directory;
  private IndexFiles files;
  private LogFile records;

  @BeforeEach
  void open() throws IOException {
    files = new IndexFiles(FileLogStorage.at(directory), "", 0);
    records = files.storage().open(SegmentFiles.name(0, SegmentFiles.LOG), true);
  }

  @AfterEach
  void close() throws IOException {
    records.close();
  }

  private static Entry entry(int offset, int batchBytes) {
    return new Entry(offset, offset * batchBytes, 10L * offset);
  }

  private static Stream<Entry> entries(int megabytes, int batchBytes) {
    return IntStream.range(1, (megabytes << 20) / batchBytes).mapToObj(i -> entry(i, batchBytes));
  }

  private Entry written(Entry batch) throws IOException {
    records.write(ByteBuffer.allocate(8).putLong(0, batch.relativeOffset()), batch.position());
    return batch;
  }

  @ParameterizedTest
  @CsvSource({"3, 4200", "2047, 4200", "3, 70", "100, 70", "3, 4096"})
  void heap_hasOneEntryForEachMegabyte_andTheLastRegion(int megabytes, int batchBytes) {
    SegmentIndex index = files.newIndex();
    entries(megabytes, batchBytes).forEach(index::add);

    assertThat(index.outline().size()).isBetween(megabytes, megabytes + 512);
  }

  @Test
  void indexOfAnEarlierRelease_movesToPages_andLosesNoPrecision() throws IOException {
    SparseIndex all = new SparseIndex();
    entries(40, 4200).forEach(all::add);
    AtomicFile.write(
        files.storage(),
        "",
        SegmentFiles.name(0, SegmentFiles.INDEX),
        IndexFiles.encodeOffsets(all));
    AtomicFile.write(
        files.storage(),
        "",
        SegmentFiles.name(0, SegmentFiles.TIME_INDEX),
        IndexFiles.encodeTimes(all, 1_000_000, 10_000));

    SegmentIndex index = requireNonNull(files.read(files.pages())).index();

    assertThat(index.outline().size()).isLessThan(300);
    for (int offset = 1; offset < all.size(); offset += 83) {
      Entry batch = written(entry(offset, 4200));
      assertThat(index.floor(Key.OFFSET, offset, records)).isEqualTo(batch);
      assertThat(index.floor(Key.POSITION, batch.position() + 1, records)).isEqualTo(batch);
      assertThat(index.floor(Key.TIMESTAMP, 10L * offset + 1, records)).isEqualTo(batch);
    }
  }

  @Test
  void withoutItsBatchOrItsPage_aLookupStartsAtTheRegion() throws IOException {
    SegmentIndex index = files.newIndex();
    entries(4, 4200).forEach(index::add);
    assertThat(index.floor(Key.OFFSET, 300, records)).isEqualTo(entry(250, 4200));

    written(entry(600, 4200));
    Files.delete(directory.resolve(SegmentFiles.name(0, SegmentFiles.INDEX_PAGES)));
    assertThat(index.floor(Key.OFFSET, 600, records)).isEqualTo(entry(500, 4200));
  }
}
