package io.millrace.tools.streams;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.report.StreamsApplication;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import picocli.CommandLine.Parameters;

/** The application that a command works on. */
final class ApplicationArgument {
  @Parameters(index = "0", paramLabel = "APPLICATION", description = "Its application.id.")
  private String id = "";

  StreamsApplication read(Admin admin, ClusterOptions cluster) {
    try {
      return cluster.await(StreamsApplication.read(admin, id));
    } catch (MillraceException e) {
      if (e.error() != ErrorCode.GROUP_ID_NOT_FOUND) {
        throw e;
      }
      throw new CommandFailure(
          ExitCode.FAILED,
          "there is no Kafka Streams application '" + id + "'",
          NameKind.GROUP.guess(cluster, id) + "To see all: millrace streams list");
    }
  }
}
