package io.millrace.connect.hosted;

import io.millrace.connect.worker.Keyring;
import io.millrace.connect.worker.WorkerSettings;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.util.KafkaBasedLog;
import org.apache.kafka.connect.util.TopicAdmin;

/**
 * Keeps the {@link Keyring} and its topic in step, for as long as the process runs. Thread-safe.
 */
final class Peers {
  private static final long TIMEOUT_SECONDS = 30;
  private static final long KEYS_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Keyring keyring;
  private final String topic;
  private final KafkaBasedLog<String, byte[]> log;

  Peers(WorkerSettings settings, Keyring keyring) {
    this.keyring = keyring;
    this.topic = settings.group() + "-workers";
    Map<String, Object> client = new HashMap<>(settings.login());
    client.put("client.id", topic);
    client.put("key.serializer", StringSerializer.class);
    client.put("value.serializer", ByteArraySerializer.class);
    client.put("key.deserializer", StringDeserializer.class);
    client.put("value.deserializer", ByteArrayDeserializer.class);
    TopicAdmin admin = new TopicAdmin(client);
    this.log =
        new KafkaBasedLog<>(
            topic,
            new HashMap<>(client),
            new HashMap<>(client),
            () -> admin,
            (error, record) -> {
              if (record != null && record.key() != null) {
                keyring.apply(record.key(), record.value());
              }
            },
            Time.SYSTEM,
            this::createTopic);
  }

  private void createTopic(TopicAdmin admin) {
    if (!admin.createTopic(
        TopicAdmin.defineTopic(topic)
            .compacted()
            .partitions(1)
            .defaultReplicationFactor()
            .build())) {
      admin.verifyTopicCleanupPolicyOnlyCompact(topic, "--group", "the keys of workers");
    }
  }

  /**
   * Publishes this worker's public key, and waits briefly for the encryption keys, which the first
   * tasks need for their passwords.
   */
  void join() throws InterruptedException {
    log.start();
    writeMissing();
    long started = System.nanoTime();
    while (keyring.awaitsKeys() && System.nanoTime() - started < KEYS_WAIT_NANOS) {
      Thread.sleep(50);
    }
  }

  void writeMissing() {
    try {
      keyring.missingRecords().forEach((name, value) -> await(log.sendWithReceipt(name, value)));
    } catch (GeneralSecurityException e) {
      throw new ConnectException("cannot encrypt a key for another worker", e);
    }
  }

  boolean isWorker(PublicKey key) {
    if (!keyring.isWorker(key)) {
      await(log.readToEnd()); // the worker may have just joined
    }
    return keyring.isWorker(key);
  }

  String encrypt(String password) throws GeneralSecurityException {
    String encrypted = keyring.encrypt(password);
    writeMissing();
    return encrypted;
  }

  String decrypt(String text) {
    if (keyring.decrypt(text).isEmpty()) {
      await(log.readToEnd());
    }
    return keyring
        .decrypt(text)
        .orElseThrow(
            () ->
                new ConnectException(
                    "this worker lacks the key for a password. Start a worker that has run the connector, or give the password again with 'millrace connectors update'"));
  }

  private void await(Future<?> result) {
    try {
      result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new ConnectException("cannot use the topic " + topic, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted while using the topic " + topic, e);
    }
  }
}
