package io.millrace.log.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.common.testing.FuzzTarget;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.ParallelWork;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Recovery may fail only with an {@link IOException}, which takes one directory offline. The input
 * becomes the content of a frame with a valid checksum, and then overwrites a part of the file.
 */
final class JournalFuzzTest implements FuzzTarget {
  private static final String FILE = "journal.0";
  private static final String LOG = "orders-0";

  private final ByteBuffer frame = JournalFile.newFrame();

  @Override
  public List<byte[]> examples() {
    ByteBuffer batch =
        new RecordBatchBuilder(1024).append(1, null, new byte[3]).build().nioBuffer();
    ByteBuffer entries = ByteBuffer.allocate(1024);
    JournalEntry.release(LOG).write(entries);
    JournalEntry.creation(LOG).write(entries);
    entries.putLong(1).putLong(2);
    new JournalEntry(LOG, 0, 0, batch.remaining()).write(entries);
    entries.put(batch);
    byte[] plain = Arrays.copyOf(entries.array(), entries.position());
    ByteBuffer content = ByteBuffer.allocateDirect(2 * plain.length).put(plain).put(plain);
    byte[] compressed = new byte[new FrameCompressor().compress(content.flip())];
    content.get(0, compressed);
    return List.of(plain, compressed);
  }

  @Override
  public void parse(byte[] input) throws IOException {
    SimulatedStorage disk = new SimulatedStorage("disk");
    disk.createDirectory(LOG);
    disk.open(LOG + "/" + SegmentFiles.name(0, SegmentFiles.LOG), true).close();
    try (JournalFile file = new JournalFile(disk, FILE)) {
      file.reset(1, true);
      file.append(JournalFile.begin(frame).put(input));
    }
    recover(disk);

    try (LogFile file = disk.open(FILE, false)) {
      file.write(ByteBuffer.wrap(input), Math.floorMod(Arrays.hashCode(input), file.size()));
    }
    recover(disk);
  }

  @Test
  void entryThatIsLongerThanItsFrame_isRefused() {
    ByteBuffer content = ByteBuffer.allocate(100);
    new JournalEntry(LOG, 0, 0, 71).write(content);

    assertThatThrownBy(() -> JournalEntry.read(content.flip()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("size=71");
  }

  private static void recover(SimulatedStorage disk) {
    try (JournalFile file = new JournalFile(disk, FILE);
        JournalReplay replay = new JournalReplay(disk, id -> {}, new ParallelWork(List.of()))) {
      file.open();
      replay.run(List.of(file));
    } catch (IOException refused) {
      assertThat(refused.getMessage()).contains("journal");
    }
  }
}
