package io.millrace.tools.queue;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace queue}: uses topics as queues. */
@Command(
    name = "queue",
    aliases = "queues",
    description = "Sends and receives the messages of queues.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {QueueSendCommand.class, QueueReceiveCommand.class},
    footerHeading = "%nExamples:%n",
    footer = {"  millrace queue send jobs 'resize photo 1'", "  millrace queue receive jobs"})
public final class QueueCommand extends CommandGroup {}
