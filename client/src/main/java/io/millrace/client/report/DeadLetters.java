package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.ConfigResource;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordHeader;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What a caller of {@link Admin#redriveQueue} needs to know about dead letters. */
public final class DeadLetters {
  private static final String TOPIC_CONFIG = "errors.deadletterqueue.topic.name";

  private DeadLetters() {}

  /** The dead-letter topic of a share group, if it has one. */
  public static CompletableFuture<Optional<String>> topicOf(Admin admin, String group) {
    ConfigResource resource = ConfigResource.group(group);
    return Objects.requireNonNull(admin.describeConfigs(List.of(resource)).get(resource))
        .thenApply(
            configs ->
                configs.stream()
                    .filter(entry -> entry.name().equals(TOPIC_CONFIG))
                    .map(entry -> Objects.requireNonNullElse(entry.value(), ""))
                    .filter(name -> !name.isEmpty())
                    .findAny());
  }

  /** The message to send in place of a deleted original; empty if the dead letter has no copy. */
  public static Optional<ProducerRecord<byte[], byte[]>> copy(
      String topic, ConsumerRecord<byte[], byte[]> letter) {
    List<RecordHeader> headers =
        letter.headers().stream()
            .filter(header -> !header.key().startsWith("__dlq.errors."))
            .toList();
    if (letter.key() == null && letter.value() == null && headers.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new ProducerRecord<>(topic, null, null, letter.key(), letter.value(), headers));
  }
}
