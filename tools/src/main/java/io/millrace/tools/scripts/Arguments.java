package io.millrace.tools.scripts;

import io.millrace.tools.cli.CommandFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The arguments of a script. A translation takes those that differ in Millrace, and passes on the
 * rest, so that an unknown option is an error of the command and is never dropped.
 */
final class Arguments {
  private final List<String> left = new ArrayList<>();

  Arguments(List<String> given) {
    for (String word : given) {
      // Kafka also accepts -topic and --topic=orders.
      if (word.matches("(?s)--?[a-z][a-z.-]{2,}(=.*)?")) {
        Collections.addAll(left, word.replaceFirst("^--?", "--").split("=", 2));
      } else {
        left.add(word);
      }
    }
  }

  boolean has(String name) {
    return left.contains(name);
  }

  boolean takeFlag(String name) {
    return left.removeIf(name::equals);
  }

  /** The values of an option that can be repeated. */
  List<String> takeAll(String name) {
    List<String> values = new ArrayList<>();
    for (int at = left.indexOf(name); at >= 0; at = left.indexOf(name)) {
      left.remove(at);
      if (at == left.size()) {
        throw CommandFailure.usage(name + " needs a value");
      }
      values.add(left.remove(at));
    }
    return values;
  }

  Optional<String> take(String name) {
    List<String> values = takeAll(name);
    if (values.size() > 1) {
      throw CommandFailure.usage(name + " can be given only once");
    }
    return values.stream().findFirst();
  }

  /** The one flag of these that is given, without its hyphens. */
  String takeAction(String... flags) {
    List<String> given = Stream.of(flags).filter(this::takeFlag).toList();
    if (given.size() != 1) {
      throw CommandFailure.usage("give exactly one of: " + String.join(", ", flags));
    }
    return given.get(0).replaceFirst("^--", "");
  }

  /** Puts other words in each place of one. */
  void replace(String word, String... others) {
    for (int at = left.lastIndexOf(word); at >= 0; at = left.lastIndexOf(word)) {
      left.remove(at);
      left.addAll(at, List.of(others));
    }
  }

  void add(String... words) {
    Collections.addAll(left, words);
  }

  /** These words, followed by the arguments that are left. */
  List<String> after(String... command) {
    return Stream.concat(Stream.of(command), left.stream()).toList();
  }
}
