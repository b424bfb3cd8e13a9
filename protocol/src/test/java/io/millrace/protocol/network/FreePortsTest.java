package io.millrace.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void processesThatBeginAtTheSameBlock_getDifferentPortsBeforeAnyNodeListens() {
    List<FreePorts> processes = List.of(new FreePorts(80), new FreePorts(80));
    List<Integer> ports = new ArrayList<>();

    for (int round = 0; round < 20; round++) {
      processes.forEach(process -> ports.addAll(process.take(6)));
    }

    assertThat(ports).hasSize(240).doesNotHaveDuplicates();
  }
}
