package io.millrace.s3;

import io.millrace.store.Bucket;
import io.millrace.store.BucketAddress;
import io.millrace.store.ListedObject;
import io.millrace.store.ObjectContent;
import io.millrace.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/** The objects under one prefix of an S3 bucket. */
final class S3Bucket implements Bucket {
  private static final int KEYS_PER_REQUEST = 1000;

  /**
   * A response to GetObject. The bytes are null if the caller rejected the headers, and the body
   * was not read.
   */
  private record Download(GetObjectResponse headers, @Nullable ByteBuffer bytes) {}

  private final S3Calls calls;
  private final String bucket;
  private final String root;

  /**
   * When each upload id was first listed. Some stores, such as SeaweedFS, do not report when an
   * upload began.
   */
  private final Map<String, Instant> firstSeen = new HashMap<>();

  S3Bucket(BucketAddress address) {
    String path = address.url().getPath();
    this.calls = new S3Calls(address);
    this.bucket = address.url().getAuthority();
    this.root = path.isEmpty() ? "" : path.substring(1) + "/";
  }

  @Override
  public void put(String key, ObjectContent content) throws IOException {
    upload(key).send(content);
  }

  @Override
  public ByteBuffer get(String key, long position, int length) throws IOException {
    if (length == 0) {
      return ByteBuffer.allocate(0);
    }
    String range = position + "-" + (position + length - 1);
    Download found =
        download(
            key,
            "bytes=" + range,
            headers ->
                headers.contentLength() == length
                    && (headers.contentRange() == null
                        ? position == 0
                        : headers.contentRange().startsWith("bytes " + range + "/")));
    if (found.bytes() == null) {
      throw found.headers().contentLength() < length
          ? StoreException.tooShort(key, position + length)
          : new StoreException(
              StoreException.Kind.FAILED, "the store ignored the range " + range + " of " + key);
    }
    return found.bytes();
  }

  @Override
  public ByteBuffer getAll(String key, int maxBytes) throws IOException {
    Download found = download(key, null, headers -> headers.contentLength() <= maxBytes);
    if (found.bytes() == null) {
      throw StoreException.tooLarge(key, found.headers().contentLength(), maxBytes);
    }
    return found.bytes();
  }

  private Download download(String key, @Nullable String range, Predicate<GetObjectResponse> wanted)
      throws StoreException {
    GetObjectRequest request =
        GetObjectRequest.builder().bucket(bucket).key(root + key).range(range).build();
    return calls.call(
        "s3:GetObject",
        key,
        s3 ->
            s3.getObject(
                request,
                (headers, body) -> {
                  if (headers.contentLength() == null) {
                    throw RetryableException.create("the answer has no Content-Length");
                  }
                  if (!wanted.test(headers)) {
                    body.abort();
                    return new Download(headers, null);
                  }
                  return new Download(
                      headers,
                      ByteBuffer.wrap(
                          WholeBodies.read(body, Math.toIntExact(headers.contentLength()))));
                }));
  }

  @Override
  public List<ListedObject> list(String prefix, String after) throws IOException {
    return calls.call(
        "s3:ListBucket",
        prefix,
        s3 -> {
          // S3 may return empty pages before the end.
          for (ListObjectsV2Response page :
              s3.listObjectsV2Paginator(
                  list ->
                      list.bucket(bucket)
                          .prefix(root + prefix)
                          .maxKeys(KEYS_PER_REQUEST)
                          .startAfter(after.isEmpty() ? null : root + after))) {
            if (page.isTruncated() == null) {
              // Without a Content-Length, nothing else shows that the body was lost.
              throw RetryableException.create("the answer is not a complete listing");
            }
            List<ListedObject> found =
                page.contents().stream()
                    .filter(object -> !object.key().endsWith("/"))
                    .map(
                        object ->
                            new ListedObject(
                                object.key().substring(root.length()),
                                object.size(),
                                object.lastModified().toEpochMilli()))
                    .toList();
            if (!found.isEmpty()) {
              return found;
            }
          }
          return List.of();
        });
  }

  @Override
  public void delete(List<String> keys) throws IOException {
    for (int from = 0; from < keys.size(); from += KEYS_PER_REQUEST) {
      List<ObjectIdentifier> objects =
          keys.subList(from, Math.min(keys.size(), from + KEYS_PER_REQUEST)).stream()
              .map(key -> ObjectIdentifier.builder().key(root + key).build())
              .toList();
      // The request succeeds even if single deletions fail, so check the errors in the response.
      List<S3Error> errors =
          calls
              .call(
                  "s3:DeleteObject",
                  keys.get(from),
                  s3 ->
                      s3.deleteObjects(
                          request ->
                              request
                                  .bucket(bucket)
                                  .delete(delete -> delete.objects(objects).quiet(true))))
              .errors();
      for (S3Error error : errors) {
        if (!"NoSuchKey".equals(error.code())) {
          throw calls.refusal(
              "s3:DeleteObject",
              error.key().substring(root.length()),
              String.valueOf(error.code()),
              null);
        }
      }
    }
  }

  @Override
  public synchronized int abortUploads(long beforeMillis) throws IOException {
    List<MultipartUpload> unfinished =
        calls.call(
            "s3:ListBucketMultipartUploads",
            "",
            s3 ->
                s3
                    .listMultipartUploadsPaginator(list -> list.bucket(bucket).prefix(root))
                    .uploads()
                    .stream()
                    .filter(upload -> isOurs(upload.key()))
                    .limit(KEYS_PER_REQUEST)
                    .toList());
    firstSeen.keySet().retainAll(unfinished.stream().map(MultipartUpload::uploadId).toList());
    int aborted = 0;
    for (MultipartUpload upload : unfinished) {
      Instant began =
          upload.initiated() != null
              ? upload.initiated()
              : firstSeen.computeIfAbsent(upload.uploadId(), id -> Instant.now());
      if (began.toEpochMilli() < beforeMillis) {
        upload(upload.key().substring(root.length())).abort(upload.uploadId());
        aborted++;
      }
    }
    return aborted;
  }

  /**
   * Whether Millrace uses this key. Other programs may upload to the same bucket, which matters
   * most when the prefix is empty.
   */
  private boolean isOurs(String fullKey) {
    return fullKey.startsWith(root + "topics/") || fullKey.startsWith(root + "cluster/");
  }

  @Override
  public void tryAbort(String key) throws IOException {
    S3Upload upload = upload(key);
    upload.abort(upload.begin());
  }

  private S3Upload upload(String key) {
    return new S3Upload(calls, bucket, root, key);
  }

  @Override
  public void close() {
    calls.close();
  }
}
