package io.millrace.server.storage;

import io.millrace.health.Check;
import io.millrace.health.Finding;
import io.millrace.health.Subject;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Finds the topics that have records in the store although the metadata say that they were never
 * tiered, such as adopted topics. Their leaders never ask the store, so nobody else would notice.
 * Such a topic uploads nothing, so one look at its objects is enough. One thread searches, and any
 * thread reports.
 */
final class UnlistedUploads {
  /** For more topics than this, one listing of the whole store replaces a request for each. */
  private static final int MAX_SINGLE_LOOKUPS = 100;

  private final ClusterStore store;
  private final Set<Uuid> checked = new HashSet<>();
  private final Set<Uuid> found = ConcurrentHashMap.newKeySet();

  UnlistedUploads(ClusterStore store) {
    this.store = store;
  }

  void search() throws IOException {
    MetadataImage image = store.metadata().image();
    Set<Uuid> unchecked = new HashSet<>();
    for (TopicImage topic : image.topics().byName()) {
      if (wasNeverTiered(image, topic)) {
        unchecked.add(topic.id());
      }
    }
    checked.retainAll(unchecked);
    found.retainAll(unchecked);
    unchecked.removeAll(checked);
    Set<Uuid> stored =
        unchecked.size() > MAX_SINGLE_LOOKUPS ? Sweep.storedTopics(store.objects()) : unchecked;
    for (Uuid id : unchecked) {
      if (stored.contains(id) && hasCommittedUpload(id)) {
        found.add(id);
      }
      checked.add(id);
    }
  }

  void report(Consumer<Finding> out) {
    MetadataImage image = store.metadata().image();
    for (Uuid id : found) {
      TopicImage topic = image.topics().topic(id);
      if (topic != null && wasNeverTiered(image, topic)) {
        out.accept(
            Check.UPLOADS_UNLISTED.found(
                Subject.ofTopic(topic.name()),
                "Topic " + topic.name() + " has records in the store, but is not tiered"));
      }
    }
  }

  /** Turning tiering off leaves a sequence number in each partition that has uploaded. */
  private static boolean wasNeverTiered(MetadataImage image, TopicImage topic) {
    return !TieredTopics.isTiered(image, topic)
        && topic.partitions().stream()
            .map(PartitionImage::remote)
            .allMatch(remote -> remote.sequence() == 0);
  }

  /** Objects without a commit are the remains of an upload whose records stayed on the brokers. */
  private boolean hasCommittedUpload(Uuid id) throws IOException {
    String prefix = "topics/" + id + "/";
    for (String partition : Blocking.directories(store.objects(), prefix, "\\d{1,5}")) {
      if (!Blocking.await(store.objects().list(prefix + partition + "/committed/", "")).isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
