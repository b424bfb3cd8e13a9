package io.millrace.tools.records;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.client.ConsumerRecord;
import io.millrace.tools.cli.CommandFailure;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that choose records by their content. RE2 takes linear time, whatever a record holds.
 */
final class RecordSearch {
  @Option(
      names = "--grep",
      paramLabel = "REGEX",
      description =
          "Print only records with a match in the key, the value or a header (as name=value).")
  private @Nullable String expression;

  @Option(
      names = {"-i", "--ignore-case"},
      description = "With --grep: ignore upper and lower case.")
  private boolean ignoresCase;

  @Option(
      names = {"-F", "--fixed-string"},
      description = "With --grep: search for plain text, not a regular expression.")
  private boolean isFixed;

  boolean isGiven() {
    return expression != null;
  }

  Predicate<ConsumerRecord<byte[], byte[]>> filter() {
    if (expression == null) {
      if (ignoresCase || isFixed) {
        throw CommandFailure.usage("--ignore-case and --fixed-string need --grep");
      }
      return record -> true;
    }
    Predicate<String> finds = finder(expression);
    return record ->
        (record.key() != null && finds.test(RecordText.text(record.key())))
            || (record.value() != null && finds.test(RecordText.text(record.value())))
            || record.headers().stream()
                .anyMatch(
                    header ->
                        finds.test(
                            header.key() + "=" + Objects.requireNonNullElse(header.text(), "")));
  }

  private Predicate<String> finder(String wanted) {
    String quoted = Pattern.quote(wanted);
    if (!ignoresCase && (isFixed || quoted.equals(wanted))) {
      return text -> text.contains(wanted);
    }
    Pattern pattern = compile("--grep", (ignoresCase ? "(?i)" : "") + (isFixed ? quoted : wanted));
    return text -> pattern.matcher(text).find();
  }

  static Pattern compile(String flag, String expression) {
    try {
      return Pattern.compile(expression);
    } catch (PatternSyntaxException e) {
      throw CommandFailure.usage(
          flag
              + " is '"
              + expression
              + "', which is not a regular expression: "
              + e.getDescription()
              + (flag.equals("--grep") ? "; for plain text, add -F" : ""));
    }
  }
}
