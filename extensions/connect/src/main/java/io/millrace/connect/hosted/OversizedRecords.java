package io.millrace.connect.hosted;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.connect.api.ConnectorStatus;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;

/**
 * Notes the record that has ended a source's transaction by its size. Kafka's error names neither
 * its topic nor its key, and Connect can take 30 seconds to close the producer and report it.
 */
public final class OversizedRecords implements ProducerInterceptor<byte[], byte[]> {
  private static final int KEY_BYTES_SHOWN = 200;
  private static final Map<String, String> BY_CLIENT = new ConcurrentHashMap<>();

  private String client = "";
  private boolean isTransactional;
  private int largestBytes;
  private volatile String largest = "a record";

  static Optional<String> of(ConnectorStatus.Part task) {
    return Optional.ofNullable(
        BY_CLIENT.get("connector-producer-" + task.name() + "-" + task.task()));
  }

  @Override
  public void configure(Map<String, ?> settings) {
    client = String.valueOf(settings.get("client.id"));
    isTransactional = settings.containsKey("transactional.id");
    BY_CLIENT.remove(client);
  }

  @Override
  public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
    if (record.value() != null && record.value().length > largestBytes) {
      largestBytes = record.value().length;
      byte[] key = record.key();
      largest =
          "the record of "
              + largestBytes
              + " bytes for "
              + record.topic()
              + (key == null
                  ? ""
                  : " with the key "
                      + new String(key, 0, Math.min(key.length, KEY_BYTES_SHOWN), UTF_8));
    }
    return record;
  }

  @Override
  public void onAcknowledgement(@Nullable RecordMetadata metadata, @Nullable Exception failure) {
    if (isTransactional && failure instanceof RecordTooLargeException) {
      BY_CLIENT.putIfAbsent(client, largest);
    }
  }

  @Override
  public void close() {}
}
