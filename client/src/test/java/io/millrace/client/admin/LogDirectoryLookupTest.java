package io.millrace.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.TopicPartition;
import io.millrace.client.report.DiskMove;
import io.millrace.client.report.DiskReport;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse.DescribeLogDirsPartition;
import io.millrace.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import io.millrace.protocol.message.DescribeLogDirsResponse.DescribeLogDirsTopic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogDirectoryLookupTest {
  @Test
  void futureReplica_isAMoveWithAReason_andHasNoSize() {
    var topic =
        new DescribeLogDirsTopic(
            "t",
            List.of(replica(0, false, ""), replica(1, true, ""), replica(2, true, "/a is full")));
    var result = DescribeLogDirsResult.builder().logDir("/b").topics(List.of(topic)).build();

    var directories =
        LogDirectoryLookup.read(DescribeLogDirsResponse.builder().results(List.of(result)).build());

    assertThat(directories.get(0).sizes()).containsOnlyKeys(new TopicPartition("t", 0));
    assertThat(DiskMove.of(new DiskReport(Map.of(7, directories))))
        .containsExactly(
            new DiskMove("t", 1, 7, "/b", "requested by a client"),
            new DiskMove("t", 2, 7, "/b", "/a is full"));
  }

  private static DescribeLogDirsPartition replica(int partition, boolean isFuture, String reason) {
    return DescribeLogDirsPartition.builder()
        .partitionIndex(partition)
        .isFutureKey(isFuture)
        .moveReason(reason)
        .build();
  }
}
