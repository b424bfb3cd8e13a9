package io.millrace.tools.queue;

import io.millrace.client.Admin;
import io.millrace.client.GroupListings;
import io.millrace.client.GroupMember;
import io.millrace.client.GroupType;
import io.millrace.client.MillraceException;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.groups.GroupChoice;
import io.millrace.tools.groups.QueueSummary;
import io.millrace.tools.output.Table;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace queue list}. */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "Lists queues, with their depth and the age of their oldest message.",
      "",
      "For the meaning of the columns: millrace queue describe --help"
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace queue list", "  millrace queue list --json"})
final class QueueListCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      GroupListings listings = cluster.await(admin.listGroups(Set.of(), Set.of(GroupType.SHARE)));
      Map<String, CompletableFuture<List<QueueSummary>>> queues = new TreeMap<>();
      listings
          .groups()
          .forEach(
              group -> queues.put(group.groupId(), QueueSummary.ofGroup(admin, group.groupId())));
      var descriptions = admin.describeGroups(queues.keySet());
      boolean isComplete = listings.isComplete();
      Table table = QueueSummary.table("TOPIC", "GROUP", ">RECEIVERS");
      for (String group : queues.keySet()) {
        try {
          List<GroupMember> members = cluster.await(descriptions.get(group)).members();
          cluster.await(queues.get(group)).forEach(queue -> show(queue, members, table));
        } catch (MillraceException | CommandFailure e) {
          console.err().println("millrace: group '" + group + "' is not shown: " + e.getMessage());
          isComplete = false;
        }
      }
      if (!table.isEmpty()) {
        console.print(table);
      } else if (isComplete) {
        console.say("No queues. Create one: millrace queue send jobs hello");
      }
      GroupChoice.warn(listings, console);
      return isComplete ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private void show(QueueSummary queue, List<GroupMember> members, Table table) {
    if (console.json()) {
      Map<String, Object> json = queue.json();
      json.put("receivers", queue.receivers(members));
      console.printJson(json);
    } else {
      queue.addTo(table, queue.topic(), queue.group(), queue.receivers(members));
    }
  }
}
