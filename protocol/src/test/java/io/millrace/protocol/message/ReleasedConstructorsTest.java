package io.millrace.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import org.junit.jupiter.api.Test;

class ReleasedConstructorsTest {
  @Test
  void fieldsThatWereAddedLater_getTheirDefaults() {
    var broker = DescribeClusterBroker.builder().brokerId(1).host("a").port(9092);

    assertThat(new DescribeClusterBroker(1, "a", 9092, null, false)).isEqualTo(broker.build());
    assertThat(new DescribeClusterBroker(1, "a", 9092, null, false, "joining", 7))
        .isEqualTo(broker.condition("joining").replicaCount(7).build());
  }
}
