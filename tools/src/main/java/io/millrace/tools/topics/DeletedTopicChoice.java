package io.millrace.tools.topics;

import io.millrace.client.DeletedTopic;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The deleted topics that a command line names. */
final class DeletedTopicChoice {
  @Option(
      names = "--id",
      paramLabel = "TOPIC-ID",
      description = "Choose among deleted topics with the same name.")
  private @Nullable String id;

  /**
   * @throws MillraceException if there is none
   */
  List<DeletedTopic> among(List<DeletedTopic> all, String name) {
    List<DeletedTopic> chosen =
        all.stream()
            .filter(topic -> topic.name().equals(name))
            .filter(topic -> id == null || topic.topicId().toString().equals(id))
            .toList();
    if (chosen.isEmpty()) {
      throw new MillraceException(
          ErrorCode.INVALID_REQUEST,
          "no deleted topic '"
              + name
              + "'"
              + (id == null ? "" : " with the id " + id)
              + " is in its grace period. To see those that are: millrace topics list --deleted");
    }
    return chosen;
  }
}
