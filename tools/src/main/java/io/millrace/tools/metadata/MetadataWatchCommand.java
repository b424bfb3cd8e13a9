package io.millrace.tools.metadata;

import io.millrace.client.Admin;
import io.millrace.client.MetadataEntries;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.StopSignal;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace metadata watch}. */
@Command(
    name = "watch",
    description = "Shows changes of the metadata as they happen, until Ctrl-C.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace metadata watch", "  millrace metadata watch /topics/orders"})
final class MetadataWatchCommand implements Callable<Integer> {
  private static final long PAUSE_MS = 500;

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(
      arity = "0..1",
      hideParamSyntax = true,
      paramLabel = "[PREFIX]",
      description = "Key prefix. Default: all keys.")
  private String prefix = "/";

  @Override
  public Integer call() throws InterruptedException {
    CountDownLatch stop = new CountDownLatch(1);
    StopSignal signal = StopSignal.install(stop::countDown, Duration.ofMillis(10 * PAUSE_MS));
    try (Admin admin = cluster.admin()) {
      long seen = cluster.await(admin.readMetadata("/cluster/id")).revision();
      console.hint("Waiting for changes after revision " + seen + ". Ctrl-C stops.");
      do {
        MetadataEntries page = cluster.await(admin.readMetadataHistory(prefix, seen));
        page.entries().forEach(change -> EntryText.print(console, change));
        seen = page.revision();
      } while (!stop.await(PAUSE_MS, TimeUnit.MILLISECONDS));
    } finally {
      signal.done();
    }
    return ExitCode.OK;
  }
}
