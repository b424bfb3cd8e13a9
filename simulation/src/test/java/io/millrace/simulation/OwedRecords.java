package io.millrace.simulation;

import io.millrace.protocol.Uuid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Knows which records must exist somewhere, whatever their topic and offset are now: those that
 * were acknowledged or read, and that nobody has asked to delete.
 */
final class OwedRecords {
  /**
   * Finds the topic in the path of an object, or of a closed log that has kept its topic id. The
   * name of a superseded log has an id too, but that log is a topic of its own.
   */
  private static final Pattern OWNER =
      Pattern.compile("(?:topics/|deleted\\.|stray\\.(?=[\\w-]{22}\\.\\d+\\.1-stray))([\\w-]{22})");

  /** The topic in which each record was last acknowledged or read. */
  private final Map<String, Uuid> homes = new HashMap<>();

  /** The topic to which each record was sent, until the record is acknowledged or read there. */
  private final Map<String, Uuid> uncommitted = new HashMap<>();

  private final Set<String> askedToDelete = new HashSet<>();
  private final Set<String> askedToTrim = new HashSet<>();
  private final Set<String> aborted = new HashSet<>();

  /** The records that a purge may erase. */
  private final Set<String> purgeable = new HashSet<>();

  private final Set<String> purgeableTopics = new HashSet<>();

  void sentTo(Uuid topicId, String key) {
    uncommitted.put(key, topicId);
  }

  /**
   * Whether a file is what a topic has set aside of a record that it never committed. An undelete
   * of another such copy makes the record part of a new topic, but this copy may still expire.
   */
  boolean isUncommittedIn(String path, String key) {
    Uuid topicId = uncommitted.get(key);
    return topicId != null && path.contains("/stray." + topicId + ".");
  }

  /**
   * A record was acknowledged or read.
   *
   * @param mayBePurged whether anyone has asked to purge the topic
   */
  void seenIn(Uuid topicId, String key, boolean mayBePurged) {
    homes.put(key, topicId);
    uncommitted.remove(key, topicId);
    if (mayBePurged) {
      purgeable.add(key);
    } else {
      purgeable.remove(key);
    }
  }

  void askedToDelete(String key) {
    askedToDelete.add(key);
  }

  /** A DeleteRecords request covers the record. */
  void askedToTrim(String key) {
    askedToTrim.add(key);
  }

  boolean mayBeTrimmed(String key) {
    return askedToTrim.contains(key);
  }

  /** The key is in a transaction that is never committed. */
  void neverCommitted(String key) {
    aborted.add(key);
  }

  boolean isAborted(String key) {
    return aborted.contains(key);
  }

  /**
   * @param isInItsLogs accepts the keys in the topic's files; a log that was set aside and
   *     undeleted has the records of another topic
   * @param outliving records of the topic that are known to be in a superseded log instead
   */
  void askedToPurge(Uuid topicId, Predicate<String> isInItsLogs, Set<String> outliving) {
    purgeableTopics.add(topicId.toString());
    homes.forEach(
        (key, home) -> {
          if (home.equals(topicId) ? !outliving.contains(key) : isInItsLogs.test(key)) {
            purgeable.add(key);
          }
        });
  }

  /**
   * Whether somebody has asked to erase a file. That includes its copies of records that another
   * topic has too, even if a fault has destroyed them there.
   */
  boolean isPurgeable(String path) {
    return OWNER.matcher(path).results().anyMatch(id -> purgeableTopics.contains(id.group(1)));
  }

  /** Whether nobody has asked to remove this record from its log. */
  boolean isWanted(String key) {
    return !askedToDelete.contains(key) && !askedToTrim.contains(key) && !aborted.contains(key);
  }

  boolean mustBeKept(String key) {
    return homes.containsKey(key) && isWanted(key) && !purgeable.contains(key);
  }
}
