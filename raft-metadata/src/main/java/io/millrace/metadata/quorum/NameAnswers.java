package io.millrace.metadata.quorum;

import io.millrace.metadata.quorum.proto.VoterStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The answers at all addresses of one bootstrap server. A name can lead to several controllers, as
 * that of a headless Service in Kubernetes does. Pure.
 *
 * @param silent the addresses without an answer
 */
public record NameAnswers(
    InetSocketAddress server, Map<InetAddress, VoterStatus> answers, Set<InetAddress> silent) {
  public NameAnswers {
    answers = Map.copyOf(answers);
    silent = Set.copyOf(silent);
  }

  /** The answer that knows a quorum best; empty if no address has answered. */
  Optional<VoterStatus> best() {
    return answers.values().stream()
        .max(
            Comparator.comparing((VoterStatus status) -> status.getMembersCount() > 0)
                .thenComparingLong(VoterStatus::getTerm));
  }

  /** The ids of the clusters whose quorums have answered. */
  List<String> clusters() {
    return answers.values().stream()
        .filter(status -> status.getMembersCount() > 0)
        .map(VoterStatus::getClusterId)
        .filter(id -> !id.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** The id of each node that has answered. Two nodes may have the same. */
  List<Integer> nodes() {
    return answers.values().stream()
        .map(VoterStatus::getSelf)
        .distinct()
        .map(self -> self.getNodeId())
        .sorted()
        .toList();
  }

  /**
   * The silent addresses that may belong to other controllers. One machine often has an IPv4, an
   * IPv6 and a loopback address under its name, and listens on only one of them.
   */
  List<String> possibleOthers() {
    return silent.stream()
        .filter(one -> answers.keySet().stream().anyMatch(other -> isSameKind(one, other)))
        .map(InetAddress::getHostAddress)
        .sorted()
        .toList();
  }

  private static boolean isSameKind(InetAddress one, InetAddress other) {
    return one.getAddress().length == other.getAddress().length
        && one.isLoopbackAddress() == other.isLoopbackAddress()
        && one.isLinkLocalAddress() == other.isLinkLocalAddress();
  }
}
