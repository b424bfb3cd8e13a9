package io.millrace.tools.link;

import io.millrace.client.LinkDescription;
import io.millrace.client.LinkDescription.GroupState;
import io.millrace.client.LinkDescription.Note.Kind;
import io.millrace.client.LinkDescription.State;
import io.millrace.client.PromoteOptions.Conflicts;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.List;
import java.util.Set;

/** Turns the comparison of a link's clusters into an exit code, the same for all commands. */
final class LinkVerdict {
  private static final Set<GroupState> UNCOPIED =
      Set.of(GroupState.ACTIVE_HERE, GroupState.CONFLICT, GroupState.FAILED);

  private LinkVerdict() {}

  /** Prints what differs, for a command that has not shown the link. Returns the exit code. */
  static int present(Console console, LinkDescription link, List<String> topics) {
    LinkOutput.problems(console, link);
    link.topics().stream()
        .filter(topic -> topic.state() == State.STOPPED)
        .forEach(topic -> console.say("Topic " + topic.name() + " has stopped: " + topic.detail()));
    uncopiedGroups(link)
        .forEach(
            group -> console.say("Group " + group.groupId() + " is not copied: " + group.detail()));
    return afterComparison(link, topics, Conflicts.REFUSE);
  }

  /** For a command whose success says that a promotion is safe, and so needs a comparison. */
  static int afterComparison(LinkDescription link, List<String> topics, Conflicts choice) {
    return link.has(Kind.NOT_COMPARED, topics)
        ? ExitCode.NOT_HEALTHY
        : exitCode(link, topics, choice);
  }

  static int exitCode(LinkDescription link) {
    return exitCode(link, List.of(), Conflicts.REFUSE);
  }

  /**
   * Leaves out what a switch with the same options ignores.
   *
   * @param topics empty for the whole link
   */
  static int exitCode(LinkDescription link, List<String> topics, Conflicts choice) {
    boolean isHealthy =
        !link.has(Kind.PROBLEM, topics)
            && link.topics().stream().noneMatch(topic -> topic.state() == State.STOPPED)
            && uncopiedGroups(link).stream().allMatch(group -> settles(choice, group.state()));
    return isHealthy ? ExitCode.OK : ExitCode.NOT_HEALTHY;
  }

  /** The source's offsets cannot be given to a group that has members here. */
  private static boolean settles(Conflicts choice, GroupState state) {
    return state == GroupState.CONFLICT
        ? choice != Conflicts.REFUSE
        : state == GroupState.ACTIVE_HERE && choice == Conflicts.TARGET;
  }

  private static List<LinkDescription.Group> uncopiedGroups(LinkDescription link) {
    boolean copies =
        link.topics().stream()
            .anyMatch(
                topic -> topic.state() == State.MIRRORING || topic.state() == State.PROMOTING);
    return link.groups().stream().filter(one -> copies && UNCOPIED.contains(one.state())).toList();
  }
}
