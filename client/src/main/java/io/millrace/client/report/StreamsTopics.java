package io.millrace.client.report;

import io.millrace.client.StreamsDescription;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Determines the role of each topic in a Kafka Streams application. Pure. */
public final class StreamsTopics {
  private static final String CHANGELOG = "-changelog";
  private static final Pattern INTERNAL =
      Pattern.compile(
          ".+-(changelog|repartition|subscription-(registration|response)-topic|SUBSCRIPTION-(REGISTRATION|RESPONSE)-\\d+-topic)");

  public enum Role {
    INPUT,
    REPARTITION,
    CHANGELOG,
    OUTPUT,
    /** Named like an internal topic of this application, and also like one of another group. */
    AMBIGUOUS;

    public boolean isInternal() {
      return this == REPARTITION || this == CHANGELOG;
    }
  }

  private StreamsTopics() {}

  /** Whether Kafka Streams could have given this name to an internal topic of the application. */
  public static boolean hasInternalName(String application, String topic) {
    return topic.startsWith(application + "-")
        && INTERNAL.matcher(topic.substring(application.length() + 1)).matches();
  }

  static SortedMap<String, Role> ofTopology(List<StreamsDescription.Subtopology> topology) {
    SortedMap<String, Role> roles = new TreeMap<>();
    for (var part : topology) {
      part.repartitionSources().forEach(topic -> roles.put(topic, Role.REPARTITION));
      part.changelogs().forEach(topic -> roles.put(topic, Role.CHANGELOG));
    }
    // An optimized table uses its input as its changelog, and that must never be deleted.
    topology.forEach(part -> part.sourceTopics().forEach(topic -> roles.put(topic, Role.INPUT)));
    for (var part : topology) {
      for (var processor : part.processors()) {
        String sink = processor.sinkTopic();
        if (sink != null) {
          roles.putIfAbsent(sink, Role.OUTPUT);
        }
      }
    }
    return roles;
  }

  /**
   * Infers the roles from topic names when the topology is unknown. Names can be ambiguous, because
   * the topics of {@code shop-v2} also begin with {@code shop-}.
   *
   * @param read the topics that the group reads or has offsets for
   */
  static SortedMap<String, Role> ofNames(
      String application, Set<String> read, Collection<String> topics, Collection<String> groups) {
    SortedMap<String, Role> roles = new TreeMap<>();
    for (String topic : topics) {
      boolean isNamed = hasInternalName(application, topic);
      if (read.contains(topic)) {
        roles.put(topic, isNamed && !topic.endsWith(CHANGELOG) ? Role.REPARTITION : Role.INPUT);
      } else if (isNamed) {
        boolean fitsAnother =
            groups.stream()
                .anyMatch(
                    other ->
                        other.length() > application.length() && hasInternalName(other, topic));
        Role role = topic.endsWith(CHANGELOG) ? Role.CHANGELOG : Role.REPARTITION;
        roles.put(topic, fitsAnother ? Role.AMBIGUOUS : role);
      }
    }
    return roles;
  }
}
