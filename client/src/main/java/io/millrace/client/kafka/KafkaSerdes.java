package io.millrace.client.kafka;

import io.millrace.client.Deserializer;
import io.millrace.client.RecordHeader;
import io.millrace.client.Serializer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * Lets this client use Kafka's serializers and deserializers, with headers. The caller configures
 * and closes them. They are not called for null, which stays null.
 */
public final class KafkaSerdes {
  private KafkaSerdes() {}

  public static <T> Serializer.WithHeaders<T> serializer(
      org.apache.kafka.common.serialization.Serializer<T> kafka) {
    return (topic, headers, data) -> {
      byte[] bytes = withHeaders(headers, converted -> kafka.serialize(topic, converted, data));
      // Kafka's producer copies the bytes within send, so its serializers may reuse their arrays.
      return bytes == null ? null : bytes.clone();
    };
  }

  public static <T> Deserializer.WithHeaders<T> deserializer(
      org.apache.kafka.common.serialization.Deserializer<T> kafka) {
    return (topic, headers, data) ->
        withHeaders(headers, converted -> kafka.deserialize(topic, converted, data));
  }

  /** Makes a call with Kafka's type of headers, and copies its changes back. */
  private static <R> R withHeaders(List<RecordHeader> headers, Function<Headers, R> call) {
    Headers converted = new RecordHeaders();
    headers.forEach(header -> converted.add(header.key(), header.value()));
    R result = call.apply(converted);
    headers.clear();
    converted.forEach(header -> headers.add(new RecordHeader(header.key(), header.value())));
    return result;
  }
}
