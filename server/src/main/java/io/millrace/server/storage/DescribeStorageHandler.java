package io.millrace.server.storage;

import io.millrace.metadata.image.StorageHold;
import io.millrace.protocol.message.DescribeStorageRequest;
import io.millrace.protocol.message.DescribeStorageResponse;
import io.millrace.replication.ReplicatedPartition;
import io.millrace.replication.tier.TierStatus;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports the hold, and this broker's uploads and jobs that make no progress. It does not call the
 * store. Any thread.
 *
 * @param failingJobs the reason for each job's last failure, by its name
 */
record DescribeStorageHandler(LedPartitions led, Supplier<Map<String, String>> failingJobs)
    implements RequestHandler<DescribeStorageRequest> {
  /** A call that hangs fails within this time, so a longer delay has another cause. */
  private static final long TOLERATED_DELAY_MS = TimeUnit.MINUTES.toMillis(5);

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, DescribeStorageRequest request) {
    Map<String, String> stopped = new TreeMap<>();
    Map<String, String> erring = new TreeMap<>();
    Map<String, String> late = new TreeMap<>();
    for (ReplicatedPartition replica : led.all()) {
      TierStatus status = replica.tierStatus();
      String name = LedPartitions.nameOf(replica);
      if (status != null && status.lastError() != null) {
        (replica.tier().isUploadFailing() || !replica.role().isLeader() ? stopped : erring)
            .put(name, status.lastError());
      } else if (status != null
          && status.lagMs() - TOLERATED_DELAY_MS > replica.tier().allowedLagMs()) {
        late.put(name, "a transaction is open, or the store is slow or hangs");
      }
    }
    StorageHold hold = StorageHold.of(led.image().get());
    return CompletableFuture.completedFuture(
        Reply.of(
            DescribeStorageResponse.builder()
                .hold(hold.isActive() ? hold.name().toLowerCase(Locale.ROOT) : "")
                .failures(
                    Stream.concat(
                            line("uploads have stopped for ", stopped),
                            line("broker " + led.nodeId() + " cannot run its ", failingJobs.get()))
                        .toList())
                .warnings(
                    Stream.concat(
                            line("uploads are late for ", late),
                            line("calls to the store failed in the last five minutes for ", erring))
                        .toList())
                .build()));
  }

  /**
   * One line for all names, with the first reason, because the reasons mostly differ only in an
   * object's key.
   */
  private static Stream<String> line(String beginning, Map<String, String> reasons) {
    return reasons.values().stream()
        .limit(1)
        .map(reason -> beginning + ReportText.some(reasons.keySet()) + ": " + reason);
  }
}
