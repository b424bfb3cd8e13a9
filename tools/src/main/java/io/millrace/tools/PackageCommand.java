package io.millrace.tools;

import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * {@code millrace package}. The script deploy/package makes the archive, because that needs a
 * build; this class only provides the help, and the error for installations without sources.
 */
@Command(
    name = "package",
    description =
        "Creates an archive that runs on any machine with a JDK, and a Debian package. Works only in a source checkout.",
    mixinStandardHelpOptions = true)
final class PackageCommand implements Callable<Integer> {

  @Override
  public Integer call() {
    throw new CommandFailure(
        ExitCode.FAILED,
        "there are no sources here to package",
        "Run './millrace package' in a source checkout.");
  }
}
