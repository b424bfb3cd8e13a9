package io.millrace.protocol.legacy;

import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.message.DescribeConfigsResponse.MetadataEntry;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.ReadMetadataChangesRequest;
import io.millrace.protocol.message.ReadMetadataChangesResponse;
import io.millrace.protocol.message.ReadMetadataChangesResponse.StoredChange;
import io.millrace.protocol.message.ReadMetadataRequest;
import io.millrace.protocol.message.ReadMetadataResponse;
import io.millrace.protocol.message.ReadMetadataResponse.StoredEntry;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ReadMetadata and ReadMetadataChanges as DescribeConfigs of a resource type of our own. */
final class MetadataForm implements LegacyForm {
  private static final byte RESOURCE_TYPE = 100;

  @Override
  public RequestMessage wrap(PrivateRequest request) {
    return DescribeConfigsRequest.builder().resources(List.of(resource(request))).build();
  }

  @Override
  public ResponseMessage wrap(PrivateRequest request, PrivateResponse response) {
    var result =
        DescribeConfigsResult.builder()
            .errorCode(response.errorCode())
            .errorMessage(response.errorMessage())
            .resourceType(RESOURCE_TYPE)
            .resourceName(resource(request).resourceName());
    if (response instanceof ReadMetadataResponse range) {
      var entries =
          range.entries().stream()
              .map(
                  one ->
                      MetadataEntry.builder()
                          .key(one.key())
                          .value(one.value())
                          .revision(one.revision())
                          .before(null)
                          .build())
              .toList();
      result
          .metadataEntries(entries)
          .metadataRevision(range.revision())
          .metadataComplete(range.next().isEmpty())
          .metadataNext(range.next());
    } else if (response instanceof ReadMetadataChangesResponse history) {
      result
          .metadataEntries(history.changes().stream().map(MetadataForm::entry).toList())
          .metadataRevision(history.revision())
          .metadataComplete(history.complete());
    }
    return new DescribeConfigsResponse(0, List.of(result.build()));
  }

  @Override
  public @Nullable PrivateRequest unwrap(RequestMessage carrier) {
    if (!(carrier instanceof DescribeConfigsRequest old)
        || old.resources().size() != 1
        || old.resources().get(0).resourceType() != RESOURCE_TYPE) {
      return null;
    }
    DescribeConfigsResource resource = old.resources().get(0);
    return resource.historyAfter() < 0
        ? new ReadMetadataRequest(resource.resourceName(), resource.metadataFrom())
        : new ReadMetadataChangesRequest(
            resource.resourceName(), resource.historyAfter(), false, 0);
  }

  @Override
  public PrivateResponse unwrap(PrivateRequest request, ResponseMessage carrier) {
    DescribeConfigsResult old = ((DescribeConfigsResponse) carrier).results().get(0);
    if (request instanceof ReadMetadataRequest) {
      var entries =
          old.metadataEntries().stream()
              .map(one -> new StoredEntry(one.key(), one.value(), one.revision()))
              .toList();
      return new ReadMetadataResponse(
          0,
          old.errorCode(),
          old.errorMessage(),
          entries,
          old.metadataRevision(),
          old.metadataNext());
    }
    var changes = old.metadataEntries().stream().map(MetadataForm::change).toList();
    return new ReadMetadataChangesResponse(
        0,
        old.errorCode(),
        old.errorMessage(),
        changes,
        old.metadataRevision(),
        old.metadataComplete());
  }

  private static DescribeConfigsResource resource(PrivateRequest request) {
    var resource = DescribeConfigsResource.builder().resourceType(RESOURCE_TYPE);
    if (request instanceof ReadMetadataRequest range) {
      return resource.resourceName(range.prefix()).metadataFrom(range.from()).build();
    }
    var history = (ReadMetadataChangesRequest) request;
    return resource.resourceName(history.prefix()).historyAfter(history.afterRevision()).build();
  }

  private static MetadataEntry entry(StoredChange one) {
    return new MetadataEntry(
        one.key(),
        one.value(),
        one.before(),
        one.revision(),
        one.timeMs(),
        one.actor(),
        one.operation(),
        one.difference());
  }

  private static StoredChange change(MetadataEntry one) {
    return new StoredChange(
        one.key(),
        one.value(),
        one.before(),
        one.revision(),
        one.timeMs(),
        one.actor(),
        one.operation(),
        one.difference());
  }
}
