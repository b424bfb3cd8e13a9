package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.GroupListing;
import io.millrace.client.GroupListings;
import io.millrace.client.GroupType;
import io.millrace.client.MillraceException;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.StreamsDescription;
import io.millrace.client.TopicListing;
import io.millrace.client.TopicPartition;
import io.millrace.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * A Kafka Streams application with its offsets and topics.
 *
 * @param isCertain false if the roles of the topics depend on groups that could not be listed
 */
public record StreamsApplication(
    StreamsDescription description,
    Map<TopicPartition, OffsetAndMetadata> committed,
    SortedMap<String, StreamsTopics.Role> topics,
    boolean isCertain) {

  /** Kafka Streams commits a version byte, 1 or 2, and a timestamp with each offset, in Base64. */
  private static final Pattern COMMIT_METADATA =
      Pattern.compile("A(QAA|gAA|f//|v//)[A-Za-z0-9+/=]{8,}");

  /**
   * @param isComplete false if a coordinator did not answer, or a group could not be described
   */
  public record Listing(List<StreamsApplication> applications, boolean isComplete) {}

  private record Names(GroupListings listings, SortedSet<String> groups, SortedSet<String> topics) {
    static CompletableFuture<Names> read(Admin admin) {
      return admin
          .listGroups()
          .thenCombine(
              admin.listTopics(),
              (groups, topics) ->
                  new Names(
                      groups,
                      new TreeSet<>(groups.groups().stream().map(GroupListing::groupId).toList()),
                      new TreeSet<>(topics.stream().map(TopicListing::name).toList())));
    }
  }

  public String id() {
    return description.group().groupId();
  }

  /**
   * Reads one application. Any empty classic group is accepted, because after a reset nothing shows
   * that it belongs to Kafka Streams.
   */
  public static CompletableFuture<StreamsApplication> read(Admin admin, String id) {
    return Objects.requireNonNull(admin.describeStreams(List.of(id)).get(id))
        .thenCompose(
            description -> {
              if (description.threads().isEmpty() && !description.group().members().isEmpty()) {
                throw new MillraceException(
                    ErrorCode.GROUP_ID_NOT_FOUND,
                    "group '" + id + "' is not a Kafka Streams application");
              }
              return admin
                  .committedOffsets(id)
                  .thenCombine(
                      Names.read(admin), (committed, names) -> of(description, committed, names));
            });
  }

  /** All applications, sorted by id. */
  public static CompletableFuture<Listing> list(Admin admin) {
    return Names.read(admin).thenCompose(names -> list(admin, names));
  }

  private static CompletableFuture<Listing> list(Admin admin, Names names) {
    List<String> ids =
        names.listings().groups().stream()
            .filter(group -> group.type() != GroupType.CONSUMER && group.type() != GroupType.SHARE)
            .map(GroupListing::groupId)
            .sorted()
            .toList();
    return PartialAnswers.of(admin.describeStreams(ids))
        .thenCombine(
            PartialAnswers.of(admin.committedOffsets(ids)),
            (described, offsets) -> {
              List<StreamsApplication> found = new ArrayList<>();
              boolean isComplete = names.listings().isComplete();
              for (String id : ids) {
                var description = described.get(id);
                var committed = offsets.get(id);
                if (description == null || committed == null) {
                  isComplete = false;
                } else if (isApplication(description, committed.values())) {
                  found.add(of(description, committed, names));
                }
              }
              return new Listing(found, isComplete);
            });
  }

  private static boolean isApplication(
      StreamsDescription description, Collection<OffsetAndMetadata> committed) {
    if (!description.group().members().isEmpty()) {
      return !description.threads().isEmpty();
    }
    return description.group().type() == GroupType.STREAMS
        || committed.stream()
            .anyMatch(offset -> COMMIT_METADATA.matcher(offset.metadata()).matches());
  }

  private static StreamsApplication of(
      StreamsDescription description,
      Map<TopicPartition, OffsetAndMetadata> committed,
      Names names) {
    String id = description.group().groupId();
    if (!description.subtopologies().isEmpty()) {
      return new StreamsApplication(
          description, committed, StreamsTopics.ofTopology(description.subtopologies()), true);
    }
    Set<String> read = new HashSet<>();
    committed.keySet().forEach(partition -> read.add(partition.topic()));
    description.group().members().forEach(member -> read.addAll(member.topics()));
    // Comparing each application with every name would take quadratic time.
    String afterId = id + Character.MAX_VALUE;
    Set<String> topics = new HashSet<>(names.topics().subSet(id, afterId));
    read.stream().filter(names.topics()::contains).forEach(topics::add);
    return new StreamsApplication(
        description,
        committed,
        StreamsTopics.ofNames(id, read, topics, names.groups().subSet(id, afterId)),
        names.listings().isComplete());
  }
}
