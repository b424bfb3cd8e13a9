package io.millrace.tools.doctor;

import io.millrace.client.Admin;
import io.millrace.client.AdminBuilder;
import io.millrace.client.ClientConfig;
import io.millrace.health.HealthReport;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code millrace doctor}: checks the way to a cluster, then the cluster. It changes nothing. */
@Command(
    name = "doctor",
    description = "Explains why a client cannot connect, and what puts the cluster at risk.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace doctor",
      "  millrace doctor -b broker1:9093 --command-config app.properties    with an application's settings",
      "  millrace doctor --bundle                                           writes a file for a bug report",
      "",
      "Run it on the machine of the client that has trouble. It also works with Apache Kafka.",
      "Exits with 0 if there are at most warnings, with 3 if no broker can be used, and with 4 for other problems."
    })
public final class DoctorCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      arity = "0..1",
      fallbackValue = "millrace-doctor.json",
      description =
          "Also write the findings, brokers, topics and configs to a new file, without secrets or records. Default name: ${FALLBACK-VALUE}.")
  private @Nullable Path bundle;

  @Override
  public Integer call() throws IOException {
    if (bundle != null && Files.exists(bundle)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          bundle + " already exists",
          "Remove it, or choose another name: --bundle FILE");
    }
    AdminBuilder builder = Admin.builder().properties(cluster.properties());
    cluster.checkSettings(builder, Map.of());
    ClientConfig client = builder.config();
    if (cluster.clientFile() != null) {
      console.say("Client settings: " + cluster.clientFile());
    }
    Report report = new Report(console);
    List<String> working;
    try (BrokerProbe probe = new BrokerProbe(client)) {
      working =
          new ConnectionChecks(probe, client.security().protocol(), report)
              .run(client.bootstrapServers());
    }
    ClusterSnapshot snapshot = null;
    if (!working.isEmpty()) {
      try (Admin admin = builder.bootstrapServers(working.toArray(String[]::new)).build()) {
        report.addAll(health(admin));
        RackCheck.run(admin).ifPresent(report::add);
        snapshot = bundle == null ? null : ClusterSnapshot.read(admin);
      }
    }
    report.printSummary();
    if (bundle != null) {
      Files.writeString(
          bundle,
          SupportBundle.text(spec.root().version()[0], client, report, snapshot),
          StandardOpenOption.CREATE_NEW);
      console.say(
          "Wrote "
              + bundle
              + ". It names your hosts, directories and topics, but has no secrets or records.");
    }
    if (working.isEmpty()) {
      return ExitCode.UNREACHABLE;
    }
    return report.hasProblems() ? ExitCode.NOT_HEALTHY : ExitCode.OK;
  }

  private static HealthReport health(Admin admin) {
    try {
      return HealthLookup.read(admin, CompletableFuture::join);
    } catch (CompletionException e) {
      return new HealthReport(
          List.of(ClusterSnapshot.gap("the cluster", ClusterSnapshot.refusalIn(e))));
    }
  }
}
