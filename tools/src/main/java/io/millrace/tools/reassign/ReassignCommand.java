package io.millrace.tools.reassign;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace reassign}: moves partitions between brokers. */
@Command(
    name = "reassign",
    description = "Moves partitions between brokers, to balance them or to empty a broker.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ReassignPlanCommand.class,
      ReassignApplyCommand.class,
      ReassignStatusCommand.class,
      ReassignThrottleCommand.class,
      ReassignCancelCommand.class,
      ReassignUnpinCommand.class,
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace reassign plan                        shows what would move; changes nothing",
      "  millrace reassign apply                       balances the cluster",
      "  millrace reassign apply --brokers 1,2,3       moves everything to these brokers",
      "  millrace reassign status",
      "  millrace reassign throttle 200M               sets the speed of all moves",
      "  millrace reassign cancel"
    })
public final class ReassignCommand extends CommandGroup {}
