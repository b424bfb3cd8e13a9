package io.millrace.server.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.AllocateProducerIds;
import io.millrace.metadata.request.Result;
import io.millrace.protocol.ErrorCode;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProducerIdsTest {
  private final ArrayDeque<CompletableFuture<AllocateProducerIds.Response>> requests =
      new ArrayDeque<>();
  private final ProducerIds ids = new ProducerIds(controller());

  @Test
  void unreachableController_failsAllWhoWait_andIsAskedAgain() {
    List<CompletableFuture<Long>> waiting = List.of(ids.next(), ids.next());
    CompletableFuture<Void> prefetch = ids.prefetch();

    requests.remove().completeExceptionally(new IOException("no controller"));

    assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(prefetch).isCompleted();
    assertThat(ids.poll()).isEqualTo(-1);
    grant(100, 1);
    assertThat(ids.poll()).isEqualTo(100);
  }

  @Test
  void refusal_reachesTheCallerWithItsReason() {
    CompletableFuture<Long> id = ids.next();

    requests
        .remove()
        .complete(
            new AllocateProducerIds.Response(
                Result.of(ErrorCode.STALE_BROKER_EPOCH, "fenced"), -1, 0));

    assertThatThrownBy(() -> id.getNow(0L))
        .hasCauseInstanceOf(ProducerIds.UnavailableException.class)
        .hasMessageContaining("fenced");
  }

  @Test
  void blockThatIsTooSmall_isFollowedByAnother() {
    CompletableFuture<Long> first = ids.next();
    CompletableFuture<Long> second = ids.next();

    grant(100, 1);
    grant(500, 1);

    assertThat(first).isCompletedWithValue(100L);
    assertThat(second).isCompletedWithValue(500L);
    assertThat(requests).isEmpty();
  }

  private void grant(long first, int count) {
    requests.remove().complete(new AllocateProducerIds.Response(Result.OK, first, count));
  }

  private MetadataClient controller() {
    return (MetadataClient)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {MetadataClient.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("image")) {
                return MetadataImage.EMPTY;
              }
              requests.add(new CompletableFuture<>());
              return requests.getLast();
            });
  }
}
