package io.millrace.tools.scripts;

import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.FailureReporter;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace kafka-script NAME ARGUMENT...}, which only the image's scripts call. */
@Command(name = KafkaScripts.COMMAND)
public final class KafkaScripts implements Callable<Integer> {
  public static final String COMMAND = "kafka-script";

  /** How long Kafka's tools wait for a broker. */
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final ToIntFunction<String[]> millrace;

  @Parameters(index = "0", paramLabel = "NAME")
  private String script = "";

  @Parameters(index = "1..*", paramLabel = "ARGUMENT")
  private List<String> given = new ArrayList<>();

  private KafkaScripts(ToIntFunction<String[]> millrace) {
    this.millrace = millrace;
  }

  /**
   * Runs a script, and returns its exit code.
   *
   * @param args {@link #COMMAND}, the name of the script, and its arguments
   * @param millrace runs a command
   */
  public static int run(String[] args, ToIntFunction<String[]> millrace) {
    // The broker's name is unknown until its container starts.
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    return commandLine(new KafkaScripts(millrace))
        .setStopAtPositional(true)
        .execute(Arrays.copyOfRange(args, 1, args.length));
  }

  @Override
  public Integer call() {
    Arguments arguments = new Arguments(given);
    if (arguments.has("--help") || arguments.has("--version")) {
      String option = arguments.has("--help") ? "--help" : "--version";
      return execute(script.equals("kafka-topics") ? List.of("topics", option) : List.of(option));
    }
    Duration wait = script.equals("cub") ? takeCubsWait(arguments) : WAIT;
    Brokers brokers = Brokers.takeFrom(arguments);
    List<String> command = new ArrayList<>(translate(script, arguments));
    brokers.await(new Deadline(wait)).ifPresent(found -> command.addAll(List.of("-b", found)));
    // A consumer would take the option as the time after which it exits.
    if (!command.get(0).equals("consume") && !command.contains("--timeout-ms")) {
      command.add("--timeout-ms=" + wait.toMillis());
    }
    return execute(command);
  }

  static List<String> translate(String script, Arguments arguments) {
    return switch (script) {
      case "kafka-topics" -> Translations.topics(arguments);
      case "kafka-configs" -> ConfigsScript.translate(arguments);
      case "kafka-acls" -> Translations.acls(arguments);
      case "kafka-consumer-groups" -> Translations.groups(arguments);
      case "kafka-console-producer" -> Translations.producer(arguments);
      case "kafka-console-consumer" -> Translations.consumer(arguments);
      case "kafka-metadata-quorum" -> Translations.quorum(arguments);
      case "kafka-broker-api-versions" -> arguments.after("broker", "list");
      case "kafka-cluster" -> adminCall(AdminCalls.CLUSTER_ID, arguments);
      case "cub" -> adminCall(AdminCalls.READY, arguments);
      default -> throw CommandFailure.usage("there is no script " + script);
    };
  }

  private static List<String> adminCall(String name, Arguments arguments) {
    arguments.replace("-c", "--command-config");
    arguments.replace("--config", "--command-config");
    return arguments.after(arguments.takeAction(name));
  }

  /** Of the two numbers of {@code cub kafka-ready}, the second is the time in seconds. */
  private static Duration takeCubsWait(Arguments arguments) {
    List<String> numbers =
        arguments.after().stream().filter(one -> one.matches("\\d{1,6}")).toList();
    if (numbers.size() != 2) {
      throw CommandFailure.usage("expected: cub kafka-ready -b HOST:PORT BROKERS SECONDS");
    }
    numbers.forEach(arguments::takeFlag);
    arguments.add(numbers.get(0));
    return Duration.ofSeconds(Long.parseLong(numbers.get(1)));
  }

  private int execute(List<String> command) {
    String[] words = command.toArray(String[]::new);
    CommandLine own = commandLine(new AdminCalls());
    return own.getSubcommands().containsKey(words[0])
        ? own.execute(words)
        : millrace.applyAsInt(words);
  }

  private static CommandLine commandLine(Object command) {
    return new CommandLine(command)
        .setExpandAtFiles(false)
        .setExecutionExceptionHandler(new FailureReporter());
  }
}
