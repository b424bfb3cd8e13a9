package io.millrace.protocol.legacy;

import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.message.GetNodeReportRequest;
import io.millrace.protocol.message.GetNodeReportResponse;
import io.millrace.protocol.message.GetNodeReportResponse.ReportValue;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** GetNodeReport as DescribeConfigs of a resource type of our own. */
final class NodeReportForm implements LegacyForm {
  private static final byte RESOURCE_TYPE = 102;

  @Override
  public RequestMessage wrap(PrivateRequest request) {
    var asked = (GetNodeReportRequest) request;
    var resource =
        new DescribeConfigsResource(RESOURCE_TYPE, asked.subject(), List.of(asked.kind()));
    return DescribeConfigsRequest.builder().resources(List.of(resource)).build();
  }

  @Override
  public ResponseMessage wrap(PrivateRequest request, PrivateResponse response) {
    var answer = (GetNodeReportResponse) response;
    var values =
        answer.values().stream()
            .map(
                one ->
                    DescribeConfigsResourceResult.builder()
                        .name(one.name())
                        .value(one.value())
                        .build())
            .toList();
    String subject = ((GetNodeReportRequest) request).subject();
    var result =
        new DescribeConfigsResult(
            answer.errorCode(), answer.errorMessage(), RESOURCE_TYPE, subject, values);
    return new DescribeConfigsResponse(0, List.of(result));
  }

  @Override
  public @Nullable PrivateRequest unwrap(RequestMessage carrier) {
    if (!(carrier instanceof DescribeConfigsRequest old)
        || old.resources().size() != 1
        || old.resources().get(0).resourceType() != RESOURCE_TYPE) {
      return null;
    }
    DescribeConfigsResource resource = old.resources().get(0);
    List<String> kinds = resource.configurationKeys();
    return new GetNodeReportRequest(
        kinds == null || kinds.isEmpty() ? "" : kinds.get(0), resource.resourceName());
  }

  @Override
  public PrivateResponse unwrap(PrivateRequest request, ResponseMessage carrier) {
    DescribeConfigsResult old = ((DescribeConfigsResponse) carrier).results().get(0);
    var values =
        old.configs().stream()
            .map(one -> new ReportValue(one.name(), String.valueOf(one.value())))
            .toList();
    return new GetNodeReportResponse(0, old.errorCode(), old.errorMessage(), values);
  }
}
