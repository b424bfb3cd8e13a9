package io.millrace.server.coordinator.group.consumer;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.image.TopicsImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds topics by regular expression. RE2 matches in linear time, so that no expression can block
 * the shard. Internal topics never match.
 */
public final class TopicRegex {
  private static final String INTERNAL_PREFIX = "__";

  /** Limits the memory of a compiled expression, and the time to match a topic name. */
  private static final long MAX_SIZE = 5_000;

  private TopicRegex() {}

  /** Whether the expression is valid, and not too large to be compiled. */
  public static boolean isValid(String regex) {
    if (RegexSize.of(regex, MAX_SIZE) > MAX_SIZE) {
      return false;
    }
    try {
      Pattern.compile(regex);
      return true;
    } catch (PatternSyntaxException e) {
      return false;
    }
  }

  /** The visible names that match completely, sorted. */
  static List<String> resolve(String regex, TopicsImage topics, Predicate<String> visible) {
    Pattern pattern = Pattern.compile(regex);
    List<String> names = new ArrayList<>();
    for (TopicImage topic : topics.byName()) {
      if (!topic.name().startsWith(INTERNAL_PREFIX)
          && pattern.matches(topic.name())
          && visible.test(topic.name())) {
        names.add(topic.name());
      }
    }
    return names;
  }
}
