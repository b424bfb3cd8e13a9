package io.millrace.metadata.controller;

import io.millrace.metadata.controller.FoundTopic.Evidence;
import io.millrace.protocol.Uuid;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which of the topics with one name exists after a recovery. The others are kept as deleted
 * topics, so a wrong choice can be undone. Pure.
 */
final class NameRule {
  /** What the recovered metadata say of a topic. In a tie, a later constant is the later topic. */
  enum Known {
    AS_DELETED,
    AS_LIVE,
    NOT
  }

  record Candidate(Uuid id, Known known, Evidence evidence, long newestMs) {}

  private static final Comparator<Candidate> LIKELIHOOD =
      Comparator.comparing(Candidate::evidence)
          .thenComparingLong(Candidate::newestMs)
          .thenComparing(Candidate::known)
          .thenComparing(Candidate::id);

  private NameRule() {}

  /**
   * @param adopt whether a name that is free in the metadata may get a topic
   * @return null if all are deleted
   */
  static @Nullable Candidate owner(List<Candidate> candidates, boolean adopt) {
    Candidate likeliest =
        candidates.stream()
            // A deletion that both the metadata and the brokers know says nothing about the name.
            .filter(one -> one.known() != Known.AS_DELETED || isUndeleted(one))
            .max(LIKELIHOOD)
            .orElse(null);
    if (likeliest == null || likeliest.known() == Known.AS_LIVE) {
      return likeliest;
    }
    boolean isNameInUse = candidates.stream().anyMatch(one -> one.known() == Known.AS_LIVE);
    return (adopt || isNameInUse) && isUndeleted(likeliest) ? likeliest : null;
  }

  private static boolean isUndeleted(Candidate candidate) {
    return candidate.evidence().compareTo(Evidence.DELETED) > 0;
  }
}
