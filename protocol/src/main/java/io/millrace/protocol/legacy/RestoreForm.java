package io.millrace.protocol.legacy;

import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.RestoreStep;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.CreateTopicsResponse.RestoreResult;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** RestoreCluster as tagged fields of CreateTopics. */
final class RestoreForm implements LegacyForm {

  @Override
  public RequestMessage wrap(PrivateRequest request) {
    var asked = (RestoreClusterRequest) request;
    var step =
        new RestoreStep(
            asked.action(), asked.after(), asked.force(), asked.replicas(), asked.discard());
    return CreateTopicsRequest.builder().validateOnly(asked.dryRun()).restore(step).build();
  }

  @Override
  public ResponseMessage wrap(PrivateRequest request, PrivateResponse response) {
    var answer = (RestoreClusterResponse) response;
    var partitions =
        answer.partitions().stream()
            .map(
                one ->
                    CreateTopicsResponse.RestoredPartition.builder()
                        .topic(one.topic())
                        .topicId(one.topicId())
                        .partition(one.partition())
                        .startOffset(one.startOffset())
                        .endOffset(one.endOffset())
                        .maxTimestamp(one.maxTimestamp())
                        .build())
            .toList();
    var offsets =
        answer.offsets().stream()
            .map(
                one ->
                    CreateTopicsResponse.SavedOffset.builder()
                        .group(one.group())
                        .topicId(one.topicId())
                        .partition(one.partition())
                        .offset(one.offset())
                        .metadata(one.metadata())
                        .build())
            .toList();
    var result =
        new RestoreResult(
            answer.errorCode(),
            Objects.requireNonNullElse(answer.errorMessage(), ""),
            answer.clusterId(),
            answer.notes(),
            answer.next(),
            partitions,
            offsets);
    return CreateTopicsResponse.builder().restored(List.of(result)).build();
  }

  @Override
  public @Nullable PrivateRequest unwrap(RequestMessage carrier) {
    if (!(carrier instanceof CreateTopicsRequest old) || old.restore().action().isEmpty()) {
      return null;
    }
    RestoreStep step = old.restore();
    return RestoreClusterRequest.builder()
        .action(step.action())
        .after(step.after())
        .force(step.force())
        .replicas(step.replicas())
        .discard(step.discard())
        .dryRun(old.validateOnly())
        .build();
  }

  @Override
  public PrivateResponse unwrap(PrivateRequest request, ResponseMessage carrier) {
    List<RestoreResult> results = ((CreateTopicsResponse) carrier).restored();
    if (results.isEmpty()) {
      return request.failed(
          ErrorCode.UNSUPPORTED_VERSION, "this broker cannot restore a cluster; upgrade all nodes");
    }
    RestoreResult old = results.get(0);
    var partitions =
        old.partitions().stream()
            .map(
                one ->
                    RestoreClusterResponse.RestoredPartition.builder()
                        .topic(one.topic())
                        .topicId(one.topicId())
                        .partition(one.partition())
                        .startOffset(one.startOffset())
                        .endOffset(one.endOffset())
                        .maxTimestamp(one.maxTimestamp())
                        .build())
            .toList();
    var offsets =
        old.offsets().stream()
            .map(
                one ->
                    RestoreClusterResponse.SavedOffset.builder()
                        .group(one.group())
                        .topicId(one.topicId())
                        .partition(one.partition())
                        .offset(one.offset())
                        .metadata(one.metadata())
                        .build())
            .toList();
    return RestoreClusterResponse.builder()
        .errorCode(old.errorCode())
        .errorMessage(old.errorMessage().isEmpty() ? null : old.errorMessage())
        .clusterId(old.clusterId())
        .notes(old.notes())
        .next(old.next())
        .partitions(partitions)
        .offsets(offsets)
        .build();
  }
}
