package io.millrace.tools.queue;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace queue}: uses topics as queues. */
@Command(
    name = "queue",
    aliases = "queues",
    description = "Sends and receives the messages of queues, and manages queues.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      QueueSendCommand.class,
      QueueReceiveCommand.class,
      QueuePeekCommand.class,
      QueueListCommand.class,
      QueueDescribeCommand.class,
      QueueRedriveCommand.class,
      QueuePurgeCommand.class,
      QueueCreateCommand.class,
      QueueDeleteCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace queue send jobs 'resize photo 1'",
      "  millrace queue receive jobs",
      "  millrace queue list",
      "  millrace queue describe jobs",
      "  millrace queue redrive jobs"
    })
public final class QueueCommand extends CommandGroup {}
