package io.millrace.tools.profile;

import io.millrace.tools.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace profile}. */
@Command(
    name = "profile",
    aliases = "profiles",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ProfileSetCommand.class, ProfileListCommand.class, ProfileRemoveCommand.class},
    description = "Saves the address and settings of a cluster under a name.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace profile set staging -b staging-1:9092",
      "  millrace topics list --profile staging",
      "  export MILLRACE_PROFILE=staging            for all commands in this shell"
    })
public final class ProfileCommand extends CommandGroup {}
