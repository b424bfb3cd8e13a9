package io.millrace.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.OffsetCommitResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetCommitHandlerTest extends GroupApiFixture {

  @ParameterizedTest
  @CsvSource({
    "sarama, NONE",
    "librdkafka, NONE",
    "apache-kafka-java, COORDINATOR_LOAD_IN_PROGRESS"
  })
  void rejectedCommit_isRepeatedForClientsThatDoNotRetry(String software, ErrorCode expected) {
    peer.callsItself(software);
    failOver();

    CompletableFuture<ErrorCode> answer = commit();
    loop.advanceMillis(100);

    assertThat(answer).isCompletedWithValue(expected);
  }

  @Test
  void rejectedCommit_doesNotReplaceALaterOne() {
    failOver();
    CompletableFuture<ErrorCode> earlier = commit();

    CompletableFuture<ErrorCode> later = commit();
    loop.advanceMillis(100);

    assertThat(later).isCompletedWithValue(ErrorCode.NONE);
    assertThat(earlier).isCompletedWithValue(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  }

  /** The shards are still loading when the next request arrives. */
  private void failOver() {
    for (int partition = 0; partition < logs.size(); partition++) {
      runtime.start(partition, 2, logs.get(partition).next());
    }
  }

  private CompletableFuture<ErrorCode> commit() {
    return send(OffsetCommitResponse.class, ApiKey.OFFSET_COMMIT, 8, commit(8, ORDERS, "orders", 0))
        .thenApply(
            answer -> ErrorCode.forCode(answer.topics().get(0).partitions().get(0).errorCode()));
  }
}
