package io.millrace.tools.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.store.Bucket;
import io.millrace.store.ObjectContent;
import io.millrace.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tries every kind of call that a node makes, on a small object of its own. Used once. */
final class BucketCheck {
  private static final byte[] CONTENT = "Written by 'millrace storage check'.\n".getBytes(UTF_8);

  /**
   * @param problem null if the call worked
   */
  record Outcome(String check, long millis, @Nullable String problem) {}

  private interface Attempt {
    void run() throws IOException;
  }

  private final Bucket bucket;
  private final String key = "cluster/checks/" + UUID.randomUUID();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private boolean unreachable;

  BucketCheck(Bucket bucket) {
    this.bucket = bucket;
  }

  /**
   * Runs the checks. It continues after a refusal, so that one run finds as many missing
   * permissions as possible.
   */
  List<Outcome> run() {
    boolean written = attempt("write", () -> bucket.put(key, ObjectContent.of(CONTENT)));
    if (!written && unreachable) {
      return outcomes;
    }
    attempt(
        "list",
        () ->
            expect(
                !bucket.list(key, "").isEmpty() || !written,
                "a new object is not listed at once; use a store with consistent listings"));
    if (written) {
      attempt(
          "read",
          () ->
              expect(
                  bucket.get(key, 3, 10).equals(ByteBuffer.wrap(CONTENT, 3, 10)),
                  "the store returned other bytes than were written"));
      attempt("read whole", this::readWhole);
      attempt(
          "read missing",
          () ->
              expect(
                  isMissing(key + ".absent"),
                  "the store returns an object that was never written"));
      attempt(
          "list after",
          () ->
              expect(
                  bucket.list(key, key).isEmpty(),
                  "the store ignores where a listing is to continue; use a store with ListObjectsV2"));
      attempt("overwrite", this::overwriteWithNothing);
      attempt(
          "write in parts",
          () -> {
            bucket.putInParts(key, ObjectContent.of(CONTENT));
            readWhole();
          });
      attempt("abort upload", () -> bucket.tryAbort(key));
    }
    attempt("list uploads", () -> bucket.abortUploads(0));
    if (allWorked()) {
      attempt("settings", () -> warnings.addAll(bucket.warnings(key)));
    }
    attempt("delete", this::delete);
    return outcomes;
  }

  /** What works, but needs attention. */
  List<String> warnings() {
    return warnings;
  }

  private boolean allWorked() {
    return outcomes.stream().allMatch(outcome -> outcome.problem() == null);
  }

  private void readWhole() throws IOException {
    expect(
        bucket.getAll(key, CONTENT.length).equals(ByteBuffer.wrap(CONTENT)),
        "the store returned other bytes than were written");
  }

  /** Nodes replace their heartbeat, and mark commits with empty objects. */
  private void overwriteWithNothing() throws IOException {
    bucket.put(key, ObjectContent.of(new byte[0]));
    expect(
        !bucket.getAll(key, CONTENT.length).hasRemaining(),
        "the store returned a replaced object; use a store with consistent reads");
  }

  private void delete() throws IOException {
    bucket.delete(List.of(key, key + ".absent"));
    expect(
        !allWorked() || isMissing(key), "the store confirmed a deletion, but still has the object");
  }

  private boolean isMissing(String wanted) throws IOException {
    try {
      bucket.getAll(wanted, CONTENT.length);
      return false;
    } catch (StoreException e) {
      if (StoreException.isMissing(e)) {
        return true;
      }
      throw e;
    }
  }

  private boolean attempt(String check, Attempt attempt) {
    long began = System.nanoTime();
    String problem = null;
    try {
      attempt.run();
    } catch (AccessDeniedException e) {
      problem =
          "no permission for "
              + e.getFile()
              + "; let the node's user read and write this directory";
    } catch (FileAlreadyExistsException e) {
      problem = e.getFile() + " is not a directory; correct remote.storage.url";
      unreachable = true;
    } catch (IOException e) {
      problem = StoreException.of(e).getMessage();
      unreachable = StoreException.of(e).kind() != StoreException.Kind.DENIED;
    }
    outcomes.add(
        new Outcome(check, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began), problem));
    return problem == null;
  }

  private static void expect(boolean condition, String otherwise) throws StoreException {
    if (!condition) {
      throw new StoreException(StoreException.Kind.DAMAGED, otherwise);
    }
  }
}
