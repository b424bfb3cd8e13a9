package io.millrace.tools.connect;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.connect.ConnectDirectory;
import io.millrace.connect.api.KafkaLogin;
import io.millrace.connect.install.Installer;
import io.millrace.connect.worker.KnownSecrets;
import io.millrace.connect.worker.Worker;
import io.millrace.connect.worker.WorkerSettings;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NoEffect;
import io.millrace.tools.cli.StopSignal;
import io.millrace.tools.logging.LogSettings;
import io.millrace.tools.node.Daemon;
import io.millrace.tools.node.NodeState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code millrace connect start}. */
@Command(
    name = "start",
    description =
        "Runs a Kafka Connect worker until Ctrl-C, or in the background. The first start downloads the runtime.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connect start --daemon",
      "  millrace connect start --daemon -b broker1:9092               on each machine that should share the work",
      "  millrace connect start --dir worker-2 --port 8085             a second worker on this machine",
      "",
      "MILLRACE_HEAP sets the heap size, such as 2g. MILLRACE_JVM_OPTS adds JVM options."
    })
@NoEffect(of = "--wait-s", without = "--daemon")
final class ConnectStartCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private WorkerOption worker;
  @Mixin private ClusterOptions cluster;
  @Mixin private DownloadOption download;
  @Mixin private Console console;

  @Option(
      names = "--daemon",
      description = "Run in the background. Returns when the worker is ready.")
  private boolean daemon;

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description =
          "Workers with the same group share their connectors. Default: ${DEFAULT-VALUE}.")
  private String group = "millrace-connect";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Port of the REST API, on loopback. Other workers use the next port. Default: ${DEFAULT-VALUE}.")
  private int port = 8083;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Where other workers reach this one. Default: the address from which it reaches the brokers.")
  private @Nullable String host;

  @Option(
      names = {"--set", "--override"},
      paramLabel = "KEY=VALUE",
      description = "Worker setting of Kafka Connect. Can be repeated.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description =
          "For Connect and its plugins: TRACE, DEBUG, INFO, WARN or ERROR. Default: ${DEFAULT-VALUE}.")
  private String logLevel = "WARN";

  @Option(
      names = "--log-file",
      paramLabel = "FILE",
      description =
          "Default: standard error, or with --daemon connect.log in the worker's directory.")
  private @Nullable Path logFile;

  @Option(
      names = "--wait-s",
      paramLabel = "S",
      description =
          "With --daemon: how many seconds to wait until the worker is ready. Default: ${DEFAULT-VALUE}.")
  private long waitSeconds = 120;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (waitSeconds < 0) {
      throw CommandFailure.usage("--wait-s is " + waitSeconds + ", expected 0 or more");
    }
    if (worker.running().isPresent()) {
      throw alreadyRunning();
    }
    LogSettings log = LogSettings.node(logLevel, logFile);
    KnownSecrets secrets = new KnownSecrets();
    if (!daemon) {
      WorkerLog.install(log, secrets);
    }
    WorkerSettings settings =
        new WorkerSettings(
            worker.directory(),
            group,
            port,
            findHost(),
            KafkaLogin.of(cluster.properties()),
            overrides,
            cluster.properties());
    settings.checkPorts();
    try (Installer installer = download.installer(settings.directory(), console)) {
      installer.requireRuntime();
    }
    return daemon ? startInBackground(settings.directory()) : run(settings, secrets);
  }

  /**
   * Finds the address at which other workers can reach this one. This also tests the login, with
   * quicker and clearer errors than Connect's.
   */
  private String findHost() throws IOException {
    try (Admin admin = cluster.admin();
        DatagramSocket route = new DatagramSocket()) {
      List<BrokerInfo> brokers = cluster.await(admin.describeCluster()).brokers();
      if (host != null) {
        return host;
      }
      InetAddress best = InetAddress.getLoopbackAddress();
      for (BrokerInfo broker : brokers) {
        InetSocketAddress address = new InetSocketAddress(broker.host(), broker.port());
        if (best.isLoopbackAddress()
            && !address.isUnresolved()
            && !address.getAddress().isLoopbackAddress()) {
          route.connect(address); // only looks up the route, and sends nothing
          best = route.getLocalAddress();
        }
      }
      return best.getHostAddress();
    }
  }

  private int startInBackground(ConnectDirectory directory)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(spec.root().commandLine().getParseResult().expandedArgs());
    arguments.removeIf(argument -> argument.matches("--daemon(=.*)?"));
    if (logFile == null) {
      arguments.add("--log-file=" + directory.log());
    }
    return new Daemon(console.err(), worker.command("connect status"), "worker")
        .start(
            arguments,
            directory.stateFile(),
            logFile == null ? directory.log() : logFile,
            waitSeconds);
  }

  private int run(WorkerSettings settings, KnownSecrets secrets)
      throws IOException, InterruptedException {
    try (FileChannel lock = settings.directory().openWorkerLock()) {
      if (lock.tryLock() == null) {
        throw alreadyRunning();
      }
      tell(NodeState.Phase.STARTING, "starting the worker");
      Worker running = new Worker(settings, secrets);
      StopSignal signal = StopSignal.install(running::stop, Duration.ofSeconds(45));
      running.run(
          () -> {
            tell(NodeState.Phase.READY, settings + ", REST API at " + settings.restUrl());
            console.say(
                "Ready for connectors, REST API at "
                    + settings.restUrl()
                    + ". Ctrl-C stops the worker.");
          });
      signal.done();
      return ExitCode.OK;
    }
  }

  private void tell(NodeState.Phase phase, String message) {
    Path file = worker.directory().stateFile();
    try {
      NodeState.ofThisProcess(phase, message).write(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  private CommandFailure alreadyRunning() {
    return new CommandFailure(
        ExitCode.FAILED,
        "a worker is already running in " + worker.directory().path(),
        "To run another, use another --dir and --port. To stop this one: "
            + worker.command("connect stop"));
  }
}
