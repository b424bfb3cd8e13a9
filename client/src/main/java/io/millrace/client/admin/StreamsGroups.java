package io.millrace.client.admin;

import io.millrace.client.BrokerInfo;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupMember;
import io.millrace.client.GroupState;
import io.millrace.client.GroupType;
import io.millrace.client.StreamsDescription;
import io.millrace.client.TopicPartition;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.Subtopology;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.TaskIds;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.TopicInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Reads descriptions of streams groups. Pure. */
final class StreamsGroups {
  private StreamsGroups() {}

  /** Each thread of the program is a member, and reads the partitions of its active tasks. */
  static GroupDescription description(DescribedGroup group, BrokerInfo coordinator) {
    Map<String, List<String>> inputs = inputs(group);
    List<GroupMember> members = new ArrayList<>();
    for (StreamsGroupDescribeResponse.Member member : group.members()) {
      members.add(
          new GroupMember(
              member.memberId(),
              member.instanceId(),
              member.rackId(),
              member.clientId(),
              member.clientHost(),
              member.memberEpoch(),
              false,
              inputs.values().stream().flatMap(List::stream).sorted().toList(),
              null,
              partitions(inputs, member.assignment().activeTasks()),
              partitions(inputs, member.targetAssignment().activeTasks())));
    }
    return new GroupDescription(
        group.groupId(),
        GroupType.STREAMS,
        GroupState.ofWireName(group.groupState()),
        "streams",
        group.assignorName() == null ? "" : group.assignorName(),
        coordinator,
        group.groupEpoch(),
        group.assignmentEpoch(),
        members);
  }

  static StreamsDescription application(DescribedGroup group, BrokerInfo coordinator) {
    Map<String, List<String>> inputs = inputs(group);
    List<StreamsDescription.StreamThread> threads = new ArrayList<>();
    for (StreamsGroupDescribeResponse.Member member : group.members()) {
      threads.add(
          new StreamsDescription.StreamThread(
              member.processId(),
              member.clientId(),
              member.clientHost(),
              tasks(inputs, member.assignment().activeTasks()),
              tasks(inputs, member.assignment().standbyTasks()).keySet()));
    }
    return new StreamsDescription(description(group, coordinator), threads, subtopologies(group));
  }

  private static Map<String, Set<TopicPartition>> tasks(
      Map<String, List<String>> inputs, List<TaskIds> ids) {
    Map<String, Set<TopicPartition>> tasks = new HashMap<>();
    for (TaskIds some : ids) {
      for (int partition : some.partitions()) {
        TaskIds one = new TaskIds(some.subtopologyId(), List.of(partition));
        tasks.put(some.subtopologyId() + "_" + partition, partitions(inputs, List.of(one)));
      }
    }
    return tasks;
  }

  private static List<StreamsDescription.Subtopology> subtopologies(DescribedGroup group) {
    if (group.topology() == null || group.topology().subtopologies() == null) {
      return List.of();
    }
    Map<String, List<StreamsDescription.Processor>> processors = new HashMap<>();
    Set<String> repartitioned = new HashSet<>();
    group
        .topology()
        .subtopologies()
        .forEach(part -> repartitioned.addAll(part.repartitionSinkTopics()));
    // Processors name a repartition topic without the application id.
    String prefix = group.groupId() + "-";
    UnaryOperator<String> fullName =
        topic -> repartitioned.contains(prefix + topic) ? prefix + topic : topic;
    if (group.topologyDescription() != null) {
      for (var part : group.topologyDescription().subtopologies()) {
        processors.put(
            part.subtopologyId(),
            part.nodes().stream().map(node -> processor(node, fullName)).toList());
      }
    }
    return group.topology().subtopologies().stream()
        .map(
            part ->
                new StreamsDescription.Subtopology(
                    part.subtopologyId(),
                    part.sourceTopics(),
                    part.repartitionSourceTopics().stream().map(TopicInfo::name).toList(),
                    part.repartitionSinkTopics(),
                    part.stateChangelogTopics().stream().map(TopicInfo::name).toList(),
                    processors.getOrDefault(part.subtopologyId(), List.of())))
        .toList();
  }

  private static StreamsDescription.Processor processor(
      StreamsGroupDescribeResponse.TopologyDescriptionNode node, UnaryOperator<String> fullName) {
    return new StreamsDescription.Processor(
        node.name(),
        node.sourceTopics().stream().map(fullName).toList(),
        node.sinkTopic() == null ? null : fullName.apply(node.sinkTopic()),
        node.stores(),
        node.successors());
  }

  /** The topics that each subtopology reads. */
  private static Map<String, List<String>> inputs(DescribedGroup group) {
    Map<String, List<String>> inputs = new HashMap<>();
    if (group.topology() != null && group.topology().subtopologies() != null) {
      for (Subtopology subtopology : group.topology().subtopologies()) {
        List<String> topics = new ArrayList<>(subtopology.sourceTopics());
        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name).forEach(topics::add);
        inputs.put(subtopology.subtopologyId(), topics);
      }
    }
    return inputs;
  }

  private static Set<TopicPartition> partitions(
      Map<String, List<String>> inputs, List<TaskIds> tasks) {
    Set<TopicPartition> partitions = new HashSet<>();
    for (TaskIds task : tasks) {
      for (String topic : inputs.getOrDefault(task.subtopologyId(), List.of())) {
        task.partitions().forEach(i -> partitions.add(new TopicPartition(topic, i)));
      }
    }
    return partitions;
  }
}
