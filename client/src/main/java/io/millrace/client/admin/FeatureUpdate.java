package io.millrace.client.admin;

import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.protocol.message.UpdateFeaturesRequest;
import io.millrace.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.millrace.protocol.message.UpdateFeaturesResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Changes the level of a feature. Any thread; continues on the loop. */
final class FeatureUpdate {
  private static final String CALL = "updateFeature";
  private static final byte UPGRADE = 1;
  private static final byte SAFE_DOWNGRADE = 2;

  private FeatureUpdate() {}

  static CompletableFuture<Void> send(
      ClusterClient cluster,
      String feature,
      short level,
      boolean downgrade,
      boolean validateOnly,
      long timeoutNanos) {
    Duration timeout = cluster.config().requestTimeout();
    FeatureUpdateKey update =
        FeatureUpdateKey.builder()
            .feature(feature)
            .maxVersionLevel(level)
            .upgradeType(downgrade ? SAFE_DOWNGRADE : UPGRADE)
            .build();
    UpdateFeaturesRequest request =
        new UpdateFeaturesRequest((int) timeout.toMillis(), List.of(update), validateOnly);
    return Attempts.run(
        cluster,
        CALL,
        timeoutNanos,
        () ->
            cluster
                .sendToAny(request, timeout.toNanos())
                .thenAccept(answer -> check((UpdateFeaturesResponse) answer)));
  }

  private static void check(UpdateFeaturesResponse response) {
    Answers.require(response.errorCode(), response.errorMessage(), CALL);
    response.results().forEach(one -> Answers.require(one.errorCode(), one.errorMessage(), CALL));
  }
}
