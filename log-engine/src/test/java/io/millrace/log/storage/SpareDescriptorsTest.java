package io.millrace.log.storage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.concurrent.ManualClock;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SpareDescriptorsTest {

  private final ManualClock clock = new ManualClock(0);
  private final AtomicLong free = new AtomicLong(300);
  private final SpareDescriptors spare = new SpareDescriptors(free::get, clock);

  @Test
  void descriptorsThatConnectionsTake_areNoticed() throws Exception {
    spare.take("orders");
    free.set(0);
    clock.advanceMillis(1_000);

    assertThatThrownBy(() -> spare.take("bills")).isInstanceOf(TooManyOpenFilesException.class);
  }

  @Test
  void newLog_isRefusedUntilDescriptorsAreFree() throws Exception {
    for (; free.get() > 0; free.decrementAndGet()) {
      spare.take("orders");
    }

    assertThatThrownBy(() -> spare.take("bills")).hasMessageContainingAll("bills", "ulimit -n");

    free.set(1);
    clock.advanceMillis(1_000);
    spare.take("bills");
  }
}
