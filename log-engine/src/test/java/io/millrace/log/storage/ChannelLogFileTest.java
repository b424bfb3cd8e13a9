package io.millrace.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChannelLogFileTest {
  @Test
  void largeHeapBuffer_leavesNoDirectCopyBehind(@TempDir Path directory) throws IOException {
    byte[] bytes = new byte[20_000_001];
    new SplittableRandom(1).nextBytes(bytes);
    ByteBuffer read = ByteBuffer.allocate(bytes.length);
    long before = directBytes();

    try (LogFile file = FileLogStorage.at(directory).open("large", true)) {
      file.write(ByteBuffer.wrap(bytes), 7);
      file.read(read, 7);
      var records = file.slice(7, bytes.length).toHeap();
      assertThat(records.nioBuffer()).isEqualTo(read.flip()).isEqualTo(ByteBuffer.wrap(bytes));
      records.release();
    }

    assertThat(directBytes() - before).isLessThan(bytes.length / 2);
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
