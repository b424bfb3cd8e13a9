package io.millrace.client.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.client.BrokerInfo;
import io.millrace.protocol.message.DescribeRackTrafficResponse;
import io.millrace.protocol.message.DescribeRackTrafficResponse.DescribedFlow;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Three brokers in three racks, each of which leads a third of the partitions. */
class RackReportTest {
  private static final long MB = 1_000_000;
  private static final List<BrokerInfo> BROKERS =
      List.of(broker(1, "a"), broker(2, "b"), broker(3, "c"));

  private static BrokerInfo broker(int id, @Nullable String rack) {
    return new BrokerInfo(id, "host", 9092, rack, false, BrokerInfo.Condition.NORMAL, 0, null);
  }

  private static DescribeRackTrafficResponse.Builder traffic(DescribedFlow... flows) {
    return DescribeRackTrafficResponse.builder().flows(List.of(flows));
  }

  private static RackReport onEach(DescribeRackTrafficResponse.Builder traffic) {
    var answer = traffic.build();
    return RackReport.of(BROKERS, Map.of(1, answer, 2, answer, 3, answer));
  }

  private static DescribedFlow replication(long bytes) {
    return new DescribedFlow("replication", 0, bytes, 0);
  }

  @Test
  void defaultClients_saveMostWithClientRack_andUnknownProducersComeLast() {
    RackReport report =
        onEach(
            traffic(
                    new DescribedFlow("producers", 0, 0, 2 * MB),
                    new DescribedFlow("consumers", 0, 0, 6 * MB),
                    replication(4 * MB))
                .notCompressed(MB)
                .notRelayed(4 * MB));

    assertThat(report.flows()).contains(new RackReport.Flow("consumers", 0, 0, 18 * MB));
    assertThat(report.savings())
        .extracting(RackSaving::setting, RackSaving::bytesPerSecond)
        .containsExactly(
            tuple("client.rack", 12 * MB),
            tuple("remote.relay.enable", 10_800_000L),
            tuple("compression.type", 3 * MB),
            tuple("partitioner.rack.aware", 4 * MB));
  }

  @Test
  void relay_isAdvisedFromAboutTwoMegabytesASecond() {
    // Each broker sends its third of the records to two followers.
    long below = 2 * 1_800_000 / 3;
    long above = 2 * 2_100_000 / 3;

    assertThat(onEach(traffic(replication(below)).notRelayed(below)).savings()).isEmpty();
    assertThat(onEach(traffic(replication(above)).notRelayed(above)).savings())
        .extracting(RackSaving::setting)
        .containsExactly("remote.relay.enable");
  }

  @Test
  void partitioner_isAdvisedOnlyForProducersThatLackIt() {
    var producers = new DescribedFlow("producers", MB, 2 * MB, 0);

    assertThat(onEach(traffic(producers)).savings()).isEmpty();
    assertThat(onEach(traffic(producers).notRackAware(2 * MB)).savings())
        .extracting(RackSaving::setting, RackSaving::bytesPerSecond)
        .containsExactly(tuple("partitioner.rack.aware", 6 * MB));
  }

  @Test
  void consumersWithAMistypedRack_areAskedToCheckIt() {
    assertThat(onEach(traffic(new DescribedFlow("consumers", 0, MB, 0))).savings())
        .singleElement()
        .satisfies(
            saving -> {
              assertThat(saving.bytesPerSecond()).isEqualTo(3 * MB);
              assertThat(saving.advice()).contains("spell");
            });
  }

  @Test
  void trickle_getsNoAdvice() {
    assertThat(onEach(traffic(new DescribedFlow("consumers", 0, 0, 1_000))).savings()).isEmpty();
  }

  @Test
  void brokerWithoutAnAnswer_isUnknown() {
    RackReport some = RackReport.of(BROKERS, Map.of(2, traffic(replication(MB)).build()));
    RackReport none = RackReport.of(BROKERS, Map.of());

    assertThat(some.unknownBrokers()).containsExactly(1, 3);
    assertThat(some.flows()).contains(new RackReport.Flow("replication", 0, MB, 0));
    assertThat(none).isEqualTo(new RackReport(List.of(), List.of(), List.of(1, 2, 3)));
  }

  @Test
  void clusterWithoutRacks_hasAnEmptyReport() {
    assertThat(RackReport.of(List.of(broker(1, null)), Map.of()))
        .isEqualTo(new RackReport(List.of(), List.of(), List.of()));
  }
}
