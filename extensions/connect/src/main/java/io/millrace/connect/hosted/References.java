package io.millrace.connect.hosted;

import io.millrace.connect.ConnectFailure;
import io.millrace.connect.api.ConnectApi;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;

/** Finds each ${...} that Connect would pass to a connector as it is. */
final class References {
  private static final Pattern ANY = Pattern.compile("\\$\\{[^}]*}");

  /** Plugins have placeholders of their own, such as ${topic}, but none that look like these. */
  private static final Pattern FOR_CONNECT =
      Pattern.compile("\\$\\{([\\w.-]+:.*|[A-Z][A-Z0-9_]*)}");

  private static final Pattern WITHOUT_PLACEHOLDERS =
      Pattern.compile(
          "topics|(database|connection)\\.(hostname|port|dbname|user|username|password)");

  private References() {}

  static List<String> unresolved(Map<String, String> config) {
    List<String> problems = new ArrayList<>();
    config.forEach(
        (key, value) ->
            ANY.matcher(value)
                .results()
                .map(MatchResult::group)
                .filter(
                    reference ->
                        FOR_CONNECT.matcher(reference).matches()
                            || WITHOUT_PLACEHOLDERS.matcher(key).matches())
                .forEach(
                    reference ->
                        problem(reference)
                            .ifPresent(
                                problem ->
                                    problems.add(
                                        key
                                            + " has "
                                            + (reference.equals(value)
                                                    && !value.startsWith(ConnectApi.ENCRYPTED)
                                                ? reference
                                                : "a ${...}")
                                            + ", which cannot be resolved: "
                                            + problem))));
    return problems;
  }

  private static Optional<String> problem(String reference) {
    Path secrets = Host.current().settings().directory().secrets();
    try {
      if (!Host.current().resolve(Map.of("", reference)).containsValue(reference)) {
        return Optional.empty();
      }
    } catch (KafkaException e) {
      return Optional.of(ConnectFailure.causeOf(e));
    }
    return Optional.of(
        reference.startsWith("${file:")
            ? "the file must be in " + secrets + ", be named by its full path, and have that key"
            : "no config provider of the worker has it. Use ${file:"
                + secrets
                + "/FILE:KEY}, or --password-file for a password");
  }
}
