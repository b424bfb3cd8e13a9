package io.millrace.tools.metadata;

import io.millrace.client.Admin;
import io.millrace.client.MetadataEntries;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.StopSignal;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace metadata watch}. */
@Command(
    name = "watch",
    description = "Shows changes of the metadata as they happen, until Ctrl-C.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace metadata watch",
      "  millrace metadata watch /topics/orders",
      "  millrace metadata watch /configs --after 12 --json   continue after the last revision that you saw"
    })
final class MetadataWatchCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(
      arity = "0..1",
      hideParamSyntax = true,
      paramLabel = "[PREFIX]",
      description = "Key prefix. Default: all keys.")
  private String prefix = "/";

  @Option(
      names = "--after",
      paramLabel = "REVISION",
      description =
          "Begin with the changes after this revision, one of the last 10,000. Default: only new changes.")
  private @Nullable Long after;

  @Override
  public Integer call() {
    if (after != null && after < 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--after is " + after + ", expected 0 or more",
          "To see the recent revisions: millrace metadata history");
    }
    StopSignal signal =
        StopSignal.install(Thread.currentThread()::interrupt, Duration.ofSeconds(5));
    try (Admin admin = cluster.admin()) {
      long newest = cluster.await(admin.readMetadata("/cluster/id")).revision();
      if (after != null && after > newest) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "--after is " + after + ", but the newest revision is " + newest,
            "Is this the right cluster?");
      }
      follow(admin, after == null ? newest : after);
    } finally {
      signal.done();
    }
    return ExitCode.OK;
  }

  /** Returns when the thread is interrupted. */
  private void follow(Admin admin, long revision) {
    console.hint("Waiting for changes after revision " + revision + ". Ctrl-C stops.");
    long seen = revision;
    while (true) {
      try {
        MetadataEntries changes = admin.watchMetadata(prefix, seen).get();
        changes.entries().forEach(change -> EntryText.print(console, change));
        seen = changes.revision();
      } catch (ExecutionException e) {
        throw cluster.failure(Objects.requireNonNullElse(e.getCause(), e));
      } catch (InterruptedException stopped) {
        return;
      }
    }
  }
}
