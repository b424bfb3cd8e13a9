package io.millrace.tools.doctor;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.StorageStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Finds stopped uploads, and a hold on the object store that nobody has released. */
final class StorageChecks {
  private StorageChecks() {}

  static List<Finding> of(Admin admin, ClusterSnapshot cluster) {
    try {
      return of(admin.describeStorage().join());
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof MillraceException refusal)) {
        throw e;
      }
      boolean isTiered =
          cluster.topics().stream()
              .anyMatch(
                  topic ->
                      cluster
                          .config(topic, "remote.storage.enable")
                          .filter(Boolean::parseBoolean)
                          .isPresent());
      return isTiered
          ? List.of(
              Finding.warning(
                  "incomplete", "could not check the object store: " + refusal.getMessage(), null))
          : List.of();
    }
  }

  private static List<Finding> of(StorageStatus status) {
    List<Finding> findings = new ArrayList<>();
    if (status.hold() != null) {
      findings.add(
          Finding.warning(
              "storage-held",
              "since the " + status.hold() + ", no tiered record expires and no object is deleted",
              "Check the topics and their retention. Then run: millrace storage release"));
    }
    status
        .failures()
        .forEach(
            failure ->
                findings.add(
                    Finding.problem(
                        "storage-stopped",
                        failure,
                        "The backup falls behind, and the disks can fill up. To test the store: millrace storage check")));
    status
        .warnings()
        .forEach(
            warning ->
                findings.add(
                    Finding.warning(
                        "storage-unsteady",
                        warning,
                        "For details: millrace topics describe TOPIC")));
    return findings;
  }
}
