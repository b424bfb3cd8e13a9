package io.millrace.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/**
 * Makes the SDK repeat a request whose answer was cut off. Otherwise it would report malformed XML,
 * or take an empty body for an empty listing.
 */
final class WholeBodies implements ExecutionInterceptor {
  /** Far more than a page of a listing. */
  private static final int MAX_XML_BYTES = 8 << 20;

  @Override
  public Optional<InputStream> modifyHttpResponseContent(
      Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
    long length =
        context
            .httpResponse()
            .firstMatchingHeader("Content-Length")
            .map(Long::parseLong)
            .orElse(0L);
    // Downloads call read() directly, which saves a copy.
    boolean isDownload =
        context.request() instanceof GetObjectRequest && context.httpResponse().isSuccessful();
    if (isDownload
        || length <= 0
        || length > MAX_XML_BYTES
        || context.httpRequest().method() == SdkHttpMethod.HEAD) {
      return context.responseBody();
    }
    try (InputStream body = context.responseBody().orElseGet(InputStream::nullInputStream)) {
      return Optional.of(
          new ByteArrayInputStream(read(body, new byte[(int) length], (int) length)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Fills the start of an array, and returns the array. */
  static byte[] read(InputStream body, byte[] bytes, int length) {
    try {
      int received = body.readNBytes(bytes, 0, length);
      if (received < length) {
        throw RetryableException.create(
            "the answer ended after " + received + " of " + length + " bytes");
      }
    } catch (IOException e) {
      throw RetryableException.create("the answer broke off: " + e.getMessage(), e);
    }
    return bytes;
  }
}
