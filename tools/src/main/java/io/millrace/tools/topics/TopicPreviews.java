package io.millrace.tools.topics;

import io.millrace.client.MillraceException;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.DryRun;
import io.millrace.tools.cli.EachResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The preview of a command whose topics succeed or fail separately. */
final class TopicPreviews {
  private TopicPreviews() {}

  /**
   * Like {@link DryRun#stops}. The real run goes on after a topic has failed, so a dry run shows
   * the changes of the other topics before it fails too.
   *
   * @param previews called only if a preview is needed; gives the changes of each topic
   */
  static boolean stops(
      DryRun dryRun,
      Console console,
      List<String> topics,
      Supplier<Function<String, List<String>>> previews) {
    if (!dryRun.isDryRun()) {
      return dryRun.stops(
          console, () -> topics.stream().map(previews.get()).flatMap(List::stream).toList());
    }
    Function<String, List<String>> preview = previews.get();
    List<String> changes = new ArrayList<>();
    try {
      EachResult.report(console, topics, topic -> changes.addAll(preview.apply(topic)));
    } catch (MillraceException refusal) {
      if (!changes.isEmpty()) {
        dryRun.stops(console, () -> changes);
      }
      throw refusal;
    }
    return dryRun.stops(console, () -> changes);
  }
}
