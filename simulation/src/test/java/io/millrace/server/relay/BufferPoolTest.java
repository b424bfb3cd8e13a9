package io.millrace.server.relay;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.simulation.SimulatedScheduler;
import io.millrace.store.ChunkCache;
import io.millrace.store.MemoryStore;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BufferPoolTest {
  private final SimulatedScheduler time = new SimulatedScheduler(new SplittableRandom(1));
  private final ChunkCache cache = new ChunkCache(new MemoryStore(time), time, 8 << 20, 1_000);
  private final BufferPool pool = new BufferPool(cache, time.loop("relay"));

  @Test
  void releasedBuffer_isReusedOnce_andLeavesTheHeapWhenNobodyNeedsIt() {
    ByteBuffer first = take(1_500_000);
    pool.release(first);

    ByteBuffer second = take(1_900_000);
    ByteBuffer third = take(1_500_000);
    assertThat(second.array()).isSameAs(first.array()).isNotSameAs(third.array());
    assertThat(second.remaining()).isEqualTo(1_900_000);

    pool.release(second);
    time.runFor(2 * BufferPool.KEPT_NANOS);
    assertThat(cache.usedBytes()).isEqualTo(third.capacity());
  }

  @Test
  void buffers_takeAtMostHalfOfTheCache_andUnusedOnesMakeRoom() {
    ByteBuffer first = take(2_000_000);
    assertThat(pool.take(3_000_000)).isNull();

    pool.release(first);

    assertThat(take(3_000_000).capacity()).isEqualTo(cache.usedBytes());
  }

  private ByteBuffer take(int size) {
    return requireNonNull(pool.take(size));
  }
}
