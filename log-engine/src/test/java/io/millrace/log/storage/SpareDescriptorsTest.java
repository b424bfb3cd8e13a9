package io.millrace.log.storage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SpareDescriptorsTest {
  @Test
  void newLog_isRefusedUntilDescriptorsAreFree() throws Exception {
    AtomicLong free = new AtomicLong(300);
    SpareDescriptors spare = new SpareDescriptors(free::get);
    for (; free.get() > 0; free.decrementAndGet()) {
      spare.take("orders");
    }

    assertThatThrownBy(() -> spare.take("bills")).hasMessageContainingAll("bills", "ulimit -n");

    free.set(1);
    spare.take("bills");
  }
}
