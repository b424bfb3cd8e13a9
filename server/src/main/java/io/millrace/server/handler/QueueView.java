package io.millrace.server.handler;

import io.millrace.protocol.TopicNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The topic name under which a client without KIP-932 uses a queue: {@code
 * __queue[LIMIT].TOPIC[..GROUP]}. It has only characters that clients allow in topic names.
 *
 * @param groupId the share group; by default the topic's name
 * @param limit how many unacknowledged messages a connection may have: 1 (the default) to 999
 */
public record QueueView(String topic, String groupId, int limit) {

  private static final String PREFIX = "__queue";
  private static final String BEFORE_GROUP = "..";
  private static final Pattern NAME = Pattern.compile(PREFIX + "([1-9][0-9]{0,2})?\\.(.+)");

  /** Null if this is not the name of a view. */
  public static @Nullable QueueView parse(@Nullable String name) {
    if (name == null || !name.startsWith(PREFIX) || TopicNames.problem(name) != null) {
      return null;
    }
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    String rest = parts.group(2);
    int split = rest.lastIndexOf(BEFORE_GROUP);
    String topic = split < 0 ? rest : rest.substring(0, split);
    String group = split < 0 ? rest : rest.substring(split + BEFORE_GROUP.length());
    int limit = parts.group(1) == null ? 1 : Integer.parseInt(parts.group(1));
    return topic.isEmpty() || topic.startsWith(PREFIX) || group.isEmpty()
        ? null
        : new QueueView(topic, group, limit);
  }

  /** The topic of a view; any other name is returned as it is. */
  public static String topicOf(String name) {
    QueueView view = parse(name);
    return view == null ? name : view.topic;
  }
}
