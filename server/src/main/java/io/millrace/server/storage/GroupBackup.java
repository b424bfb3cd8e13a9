package io.millrace.server.storage;

import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import io.millrace.protocol.message.ListGroupsResponse.ListedGroup;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.server.coordinator.group.GroupCoordinator;
import io.millrace.server.coordinator.group.record.GroupType;
import io.millrace.store.ObjectContent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Saves the offsets of the groups that this broker coordinates, if they have changed. One thread at
 * a time.
 */
final class GroupBackup {
  private static final short OFFSET_FETCH_VERSION = 8;

  private record Written(String key, UUID digest) {}

  private final int nodeId;
  private final ClusterStore store;
  private final GroupCoordinator groups;
  private final Map<Integer, Written> written = new HashMap<>();

  GroupBackup(int nodeId, ClusterStore store, GroupCoordinator groups) {
    this.nodeId = nodeId;
    this.store = store;
    this.groups = groups;
  }

  void run() throws IOException {
    int generation = store.ownership().generation();
    Map<Integer, Integer> epochs = loadedPartitions();
    ListGroupsResponse listed =
        Blocking.await(groups.listGroups(ListGroupsRequest.builder().build()));
    if (listed.errorCode() != ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()) {
      require(listed.errorCode());
    }
    // Skip partitions that were loaded or unloaded meanwhile, because their groups may be missing
    // from the list.
    epochs.entrySet().retainAll(loadedPartitions().entrySet());
    Map<Integer, List<ListedGroup>> byPartition =
        listed.groups().stream()
            .sorted(Comparator.comparing(ListedGroup::groupId))
            .collect(Collectors.groupingBy(group -> groups.partitionOf(group.groupId())));
    IOException failure = null;
    for (var led : epochs.entrySet()) {
      int partition = led.getKey();
      try {
        save(
            partition,
            BackupObjects.groupsKey(generation, partition, led.getValue()),
            read(byPartition.getOrDefault(partition, List.of())));
      } catch (IOException e) {
        failure = e; // the other partitions may still work
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void save(int partition, String key, SavedGroups saved) throws IOException {
    byte[] bytes = BackupObjects.encode(saved);
    Written next = new Written(key, UUID.nameUUIDFromBytes(bytes));
    // Remove the entry before writing, because a write that fails may still take effect.
    if (!next.equals(written.remove(partition))) {
      Blocking.await(store.objects().put(key, ObjectContent.of(bytes)));
    }
    written.put(partition, next);
  }

  /** The leader epoch of each partition whose groups are ready on this broker. */
  private Map<Integer, Integer> loadedPartitions() throws IOException {
    Map<Integer, Integer> epochs = new TreeMap<>();
    TopicImage topic = store.metadata().image().topics().topic(GroupCoordinator.TOPIC);
    for (PartitionImage partition :
        topic == null ? List.<PartitionImage>of() : topic.partitions()) {
      if (partition.leader() == nodeId && Blocking.await(groups.isLoaded(partition.partition()))) {
        epochs.put(partition.partition(), partition.leaderEpoch());
      }
    }
    return epochs;
  }

  private SavedGroups read(List<ListedGroup> listed) throws IOException {
    List<SavedGroups.Group> saved = new ArrayList<>();
    List<String> shareGroups = new ArrayList<>();
    for (ListedGroup group : listed) {
      if (group.groupType().equalsIgnoreCase(GroupType.SHARE.wireName())) {
        shareGroups.add(group.groupId());
      } else {
        saved.add(new SavedGroups.Group(group.groupId(), offsetsOf(group.groupId())));
      }
    }
    return new SavedGroups(saved, shareGroups);
  }

  private List<SavedGroups.Offset> offsetsOf(String group) throws IOException {
    TopicsImage topics = store.metadata().image().topics();
    var request =
        OffsetFetchRequest.builder()
            .groups(List.of(OffsetFetchRequestGroup.builder().groupId(group).topics(null).build()))
            .build();
    var answer = Blocking.await(groups.fetchOffsets(OFFSET_FETCH_VERSION, request)).groups().get(0);
    require(answer.errorCode());
    List<SavedGroups.Offset> offsets = new ArrayList<>();
    for (var committed : answer.topics()) {
      TopicImage topic = topics.topic(committed.name());
      for (var one : committed.partitions()) {
        if (topic != null && one.committedOffset() >= 0) {
          offsets.add(
              new SavedGroups.Offset(
                  topic.id(),
                  one.partitionIndex(),
                  one.committedOffset(),
                  Objects.requireNonNullElse(one.metadata(), "")));
        }
      }
    }
    return offsets;
  }

  private static void require(short errorCode) throws IOException {
    if (errorCode != ErrorCode.NONE.code()) {
      throw new IOException("the group coordinator answered " + ErrorCode.forCode(errorCode));
    }
  }
}
