package io.millrace.tools.quorum;

import io.millrace.client.Admin;
import io.millrace.client.QuorumDescription;
import io.millrace.client.QuorumDescription.Replica;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.groups.Ages;
import io.millrace.tools.output.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace quorum describe}. */
@Command(
    name = "describe",
    aliases = {"status", "list"},
    description = "Shows the voters of the metadata quorum and how far behind each one is.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace quorum describe",
      "  millrace quorum describe --json | jq '.voters[].id'",
      "",
      "LAG is the number of entries of the metadata log that a voter does not have yet."
          + " The quorum works while a majority of its voters are up.",
      "An observer does not vote. 'millrace quorum add' makes it a voter."
    })
final class QuorumDescribeCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      QuorumDescription quorum = cluster.await(admin.describeQuorum());
      if (console.json()) {
        console.printJson(json(quorum));
      } else {
        print(quorum);
      }
      return ExitCode.OK;
    }
  }

  private void print(QuorumDescription quorum) {
    console.say(
        "Leader "
            + quorum.leaderId()
            + ", term "
            + quorum.leaderEpoch()
            + ", committed index "
            + quorum.highWatermark());
    console.say("");
    Table table =
        new Table(
            ">NODE", "ROLE", "ADDRESS", ">LAST INDEX", ">LAG", ">LAST ANSWER", "DIRECTORY ID");
    for (Replica voter : quorum.voters()) {
      boolean known = voter.logEndOffset() >= 0;
      table.row(
          voter.id(),
          role(quorum, voter),
          orDash(voter.address()),
          known ? voter.logEndOffset() : "unknown",
          known ? quorum.lag(voter) : "unknown",
          sinceAnswer(quorum, voter),
          voter.directoryId());
    }
    for (Replica observer : quorum.observers()) {
      table.row(
          observer.id(),
          "observer",
          orDash(observer.address()),
          "-",
          "-",
          "-",
          observer.directoryId());
    }
    console.print(table);
  }

  private static String role(QuorumDescription quorum, Replica voter) {
    if (voter.id() == quorum.leaderId()) {
      return "leader";
    }
    return quorum.isAlive(voter) ? "follower" : "dead";
  }

  /**
   * The time since a replica's last fetch. The leader's own timestamp serves as the current time.
   */
  private static String sinceAnswer(QuorumDescription quorum, Replica replica) {
    if (replica.id() == quorum.leaderId()) {
      return "-";
    }
    return quorum.voters().stream()
        .filter(one -> one.id() == quorum.leaderId())
        .filter(leader -> leader.lastFetchTimestamp() >= 0 && replica.lastFetchTimestamp() >= 0)
        .findFirst()
        .map(leader -> Ages.text(leader.lastFetchTimestamp() - replica.lastFetchTimestamp()))
        .orElse("unknown");
  }

  private static String orDash(@Nullable String value) {
    return value == null ? "-" : value;
  }

  private static Map<String, Object> json(QuorumDescription quorum) {
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("leader", quorum.leaderId());
    answer.put("term", quorum.leaderEpoch());
    answer.put("committedIndex", quorum.highWatermark());
    List<Map<String, Object>> voters = new ArrayList<>();
    for (Replica voter : quorum.voters()) {
      Map<String, Object> one = replica(voter);
      one.put("role", role(quorum, voter));
      one.put("lastIndex", voter.logEndOffset());
      one.put("lag", quorum.lag(voter));
      voters.add(one);
    }
    answer.put("voters", voters);
    answer.put("observers", quorum.observers().stream().map(one -> replica(one)).toList());
    return answer;
  }

  private static Map<String, Object> replica(Replica replica) {
    Map<String, Object> one = new LinkedHashMap<>();
    one.put("id", replica.id());
    one.put("address", replica.address());
    one.put("directoryId", replica.directoryId().toString());
    return one;
  }
}
