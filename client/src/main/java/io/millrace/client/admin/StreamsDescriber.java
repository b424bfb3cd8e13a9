package io.millrace.client.admin;

import io.millrace.client.BrokerInfo;
import io.millrace.client.GroupState;
import io.millrace.client.MillraceException;
import io.millrace.client.StreamsDescription;
import io.millrace.client.admin.ByCoordinator.Outcome;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.network.Failures;
import io.millrace.client.network.LinkUse;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Describes Kafka Streams applications: with the request of KIP-1071 first, and the remaining ones
 * as classic groups. Runs on the client's loop.
 */
final class StreamsDescriber {
  private final ClusterClient cluster;

  StreamsDescriber(ClusterClient cluster) {
    this.cluster = cluster;
  }

  /** A {@link ByCoordinator.Question}. */
  CompletableFuture<Map<String, Outcome<StreamsDescription>>> ask(
      BrokerInfo coordinator, List<String> groups, long timeoutNanos) {
    var plain = StreamsGroupDescribeRequest.builder().groupIds(groups).build();
    var request = plain.toBuilder().includeTopologyDescription(true).build();
    Map<String, Outcome<StreamsDescription>> known = new HashMap<>();
    return cluster
        .sendTo(coordinator, LinkUse.REQUESTS, request, Short.MAX_VALUE, timeoutNanos)
        // Version 0 cannot ask for the processors.
        .exceptionallyCompose(
            failure ->
                Failures.of(failure).error() == ErrorCode.UNSUPPORTED_VERSION
                    ? cluster.sendTo(
                        coordinator, LinkUse.REQUESTS, plain, Short.MAX_VALUE, timeoutNanos)
                    : CompletableFuture.failedFuture(failure))
        .handle(
            (answer, failure) -> {
              if (answer instanceof StreamsGroupDescribeResponse response) {
                response.groups().forEach(group -> read(group, coordinator, known));
              } else if (failure != null && !mayBeClassic(Failures.of(failure))) {
                throw Failures.of(failure);
              }
              return groups.stream().filter(group -> !known.containsKey(group)).toList();
            })
        .thenCompose(left -> askClassic(coordinator, left, timeoutNanos))
        .thenApply(
            classic -> {
              classic.forEach(group -> known.put(group.groupId(), read(group, coordinator)));
              return known;
            });
  }

  private CompletableFuture<List<DescribeGroupsResponse.DescribedGroup>> askClassic(
      BrokerInfo coordinator, List<String> groups, long timeoutNanos) {
    if (groups.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    var request = DescribeGroupsRequest.builder().groups(groups).build();
    return cluster
        .sendTo(coordinator, LinkUse.REQUESTS, request, Short.MAX_VALUE, timeoutNanos)
        .thenApply(answer -> ((DescribeGroupsResponse) answer).groups());
  }

  private static boolean mayBeClassic(MillraceException failure) {
    return failure.error() == ErrorCode.GROUP_ID_NOT_FOUND
        || failure.error() == ErrorCode.UNSUPPORTED_VERSION;
  }

  private static void read(
      StreamsGroupDescribeResponse.DescribedGroup group,
      BrokerInfo coordinator,
      Map<String, Outcome<StreamsDescription>> known) {
    MillraceException failure =
        Answers.failure(group.errorCode(), group.errorMessage(), "group '" + group.groupId() + "'");
    if (failure == null) {
      known.put(group.groupId(), Outcome.of(StreamsGroups.application(group, coordinator)));
    } else if (!mayBeClassic(failure)) {
      known.put(group.groupId(), Outcome.failed(failure));
    }
  }

  private static Outcome<StreamsDescription> read(
      DescribeGroupsResponse.DescribedGroup group, BrokerInfo coordinator) {
    // Before version 6 of this request, brokers report unknown groups as dead.
    boolean isDead =
        group.errorCode() == 0 && GroupState.ofWireName(group.groupState()) == GroupState.DEAD;
    short error = isDead ? ErrorCode.GROUP_ID_NOT_FOUND.code() : group.errorCode();
    MillraceException failure =
        Answers.failure(error, group.errorMessage(), "group '" + group.groupId() + "'");
    return failure != null
        ? Outcome.failed(failure)
        : Outcome.of(
            new StreamsDescription(
                GroupDescriber.classicGroup(group, coordinator),
                ClassicStreamsData.threads(group),
                List.of()));
  }
}
