package io.millrace.tools.topics;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace topics}: creates, shows and changes topics. */
@Command(
    name = "topics",
    aliases = "topic",
    description = "Creates, lists, describes, alters, truncates and deletes topics.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TopicsCreateCommand.class,
      TopicsListCommand.class,
      TopicsDescribeCommand.class,
      TopicsAlterCommand.class,
      TopicsTruncateCommand.class,
      TopicsDeleteCommand.class,
      TopicsUndeleteCommand.class,
      TopicsPurgeCommand.class,
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace topics create orders --partitions 6 --replication-factor 3",
      "  millrace topics describe orders",
      "  millrace topics alter orders --partitions 12 --config retention.ms=7d"
    })
public final class TopicsCommand extends CommandGroup {}
