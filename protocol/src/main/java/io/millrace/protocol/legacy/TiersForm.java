package io.millrace.protocol.legacy;

import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeTiersRequest;
import io.millrace.protocol.message.DescribeTiersResponse;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeTiers as tagged fields of DescribeLogDirs. */
final class TiersForm implements LegacyForm {

  @Override
  public RequestMessage wrap(PrivateRequest request) {
    return DescribeLogDirsRequest.builder()
        .topics(List.of())
        .tieredTopic(((DescribeTiersRequest) request).topic())
        .build();
  }

  @Override
  public ResponseMessage wrap(PrivateRequest request, PrivateResponse response) {
    var answer = (DescribeTiersResponse) response;
    var partitions =
        answer.partitions().stream()
            .map(
                one ->
                    DescribeLogDirsResponse.TieredPartition.builder()
                        .partition(one.partition())
                        .localStartOffset(one.localStartOffset())
                        .uploadedEndOffset(one.uploadedEndOffset())
                        .localBytes(one.localBytes())
                        .remoteBytes(one.remoteBytes())
                        .lagBytes(one.lagBytes())
                        .lagMs(one.lagMs())
                        .errors(one.errors())
                        .lastError(one.lastError())
                        .build())
            .toList();
    return DescribeLogDirsResponse.builder()
        .errorCode(answer.errorCode())
        .tiered(partitions)
        .build();
  }

  @Override
  public @Nullable PrivateRequest unwrap(RequestMessage carrier) {
    return carrier instanceof DescribeLogDirsRequest old && !old.tieredTopic().isEmpty()
        ? DescribeTiersRequest.builder().topic(old.tieredTopic()).build()
        : null;
  }

  @Override
  public PrivateResponse unwrap(PrivateRequest request, ResponseMessage carrier) {
    var old = (DescribeLogDirsResponse) carrier;
    var partitions =
        old.tiered().stream()
            .map(
                one ->
                    DescribeTiersResponse.TieredPartition.builder()
                        .partition(one.partition())
                        .localStartOffset(one.localStartOffset())
                        .uploadedEndOffset(one.uploadedEndOffset())
                        .localBytes(one.localBytes())
                        .remoteBytes(one.remoteBytes())
                        .lagBytes(one.lagBytes())
                        .lagMs(one.lagMs())
                        .errors(one.errors())
                        .lastError(one.lastError())
                        .build())
            .toList();
    return DescribeTiersResponse.builder()
        .errorCode(old.errorCode())
        .partitions(partitions)
        .build();
  }
}
