package io.millrace.protocol.legacy;

import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.ProbeBrokerRequest;
import io.millrace.protocol.message.ProbeBrokerResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import org.jspecify.annotations.Nullable;

/** ProbeBroker as ApiVersions from a software with a special name. */
final class ProbeForm implements LegacyForm {
  private static final String SOFTWARE = "millrace-probe";

  @Override
  public RequestMessage wrap(PrivateRequest request) {
    return ApiVersionsRequest.builder()
        .clientSoftwareName(SOFTWARE)
        .clientSoftwareVersion("1")
        .build();
  }

  @Override
  public ResponseMessage wrap(PrivateRequest request, PrivateResponse response) {
    var answer = (ProbeBrokerResponse) response;
    return ApiVersionsResponse.builder()
        .errorCode(answer.errorCode())
        .diskDirectory(answer.diskDirectory())
        .diskFinishedNanos(answer.diskFinishedNanos())
        .diskPendingNanos(answer.diskPendingNanos())
        .build();
  }

  @Override
  public @Nullable PrivateRequest unwrap(RequestMessage carrier) {
    return carrier instanceof ApiVersionsRequest old && old.clientSoftwareName().equals(SOFTWARE)
        ? ProbeBrokerRequest.builder().build()
        : null;
  }

  @Override
  public PrivateResponse unwrap(PrivateRequest request, ResponseMessage carrier) {
    var old = (ApiVersionsResponse) carrier;
    return ProbeBrokerResponse.builder()
        .errorCode(old.errorCode())
        .diskDirectory(old.diskDirectory())
        .diskFinishedNanos(old.diskFinishedNanos())
        .diskPendingNanos(old.diskPendingNanos())
        .build();
  }
}
