package io.millrace.tools.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.tools.CommandNode;
import io.millrace.tools.CommandNode.Ended;
import io.millrace.tools.cli.ClusterOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Runs a command line in this process, with as much of a shell as the examples use. A new JVM for
 * each example would take many minutes in all. One command runs at a time.
 */
final class Shell {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

  private final PreparedCluster cluster;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  Shell(PreparedCluster cluster) {
    this.cluster = cluster;
  }

  static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
        .toList();
  }

  Ended run(String line) throws IOException {
    return run(words(cluster.localize(line)), "");
  }

  /** What the last command has printed so far. Any thread. */
  String printed() {
    return out.toString(UTF_8);
  }

  private Ended run(List<String> words, String input) throws IOException {
    for (String operator : List.of("&&", "|", ">", "<")) {
      int at = words.indexOf(operator);
      if (at >= 0) {
        return combine(words.subList(0, at), operator, words.subList(at + 1, words.size()), input);
      }
    }
    List<String> arguments = words.subList(1, words.size());
    return switch (words.get(0)) {
      case "millrace" -> millrace(arguments, input);
      case "echo" -> new Ended(0, String.join(" ", arguments).replace("\\n", "\n") + "\n", "");
      case "rm" -> new Ended(Files.deleteIfExists(cluster.file(arguments.get(0))) ? 0 : 1, "", "");
      case "xargs" -> run(Stream.concat(arguments.stream(), input.lines()).toList(), "");
      case "jq" -> new Ended(0, select(arguments.get(0), input), "");
      default -> throw new IllegalArgumentException("unknown program: " + words);
    };
  }

  private Ended combine(List<String> left, String operator, List<String> right, String input)
      throws IOException {
    if (operator.equals("<")) {
      return run(left, Files.readString(cluster.file(right.get(0))));
    }
    Ended first = run(left, input);
    if (first.code() != 0) {
      return first;
    }
    if (operator.equals(">")) {
      Files.writeString(cluster.file(right.get(0)), first.out());
      return first;
    }
    Ended second = run(right, operator.equals("|") ? first.out() : "");
    return new Ended(second.code(), second.out(), first.err() + second.err());
  }

  /** Follows a path of jq, such as {@code .voters[].id}. */
  private static String select(String path, String json) throws IOException {
    Stream<JsonNode> found = Stream.of(new ObjectMapper().readTree(json));
    for (String field : path.substring(1).split("\\.", -1)) {
      found = found.map(node -> node.required(field.replace("[]", "")));
      if (field.endsWith("[]")) {
        found = found.flatMap(JsonNode::valueStream);
      }
    }
    return found.map(node -> node + "\n").collect(Collectors.joining());
  }

  private Ended millrace(List<String> given, String input) {
    cluster.settle();
    List<String> words = new ArrayList<>(given);
    if (CommandTree.find(given).mixins().values().stream()
        .anyMatch(mixin -> mixin.userObject() instanceof ClusterOptions)) {
      words.addAll(cluster.connectionOptions(given));
    }
    StringWriter err = new StringWriter();
    CommandLine command =
        CommandNode.commandLine(words)
            .registerConverter(
                Path.class, name -> name.equals("-") ? Path.of(name) : cluster.file(name))
            .setOut(new PrintWriter(out, true, UTF_8))
            .setErr(new PrintWriter(err));
    InputStream realIn = System.in;
    PrintStream realOut = System.out;
    System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      int code = command.execute(words.toArray(String[]::new));
      command.getOut().flush();
      return new Ended(code, printed(), err.toString());
    } finally {
      out.reset();
      System.setIn(realIn);
      System.setOut(realOut);
    }
  }
}
