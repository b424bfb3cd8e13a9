package io.millrace.client;

import io.millrace.client.consumer.RecordDecoder;
import io.millrace.client.queue.ShareQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Builds a {@link Queue}. Not thread-safe. */
public final class QueueBuilder<K, V> extends ClientBuilder<QueueBuilder<K, V>> {

  private final String topic;
  private final Deserializer<K> keys;
  private final Deserializer<V> values;
  private final List<ConsumerInterceptor<K, V>> interceptors = new ArrayList<>();
  private String groupId;
  private String clientRack = "";
  private int concurrency = 1;
  private int prefetch = QueueConfig.AUTOMATIC_PREFETCH;
  private Duration maxRenewal = Duration.ofHours(1);

  QueueBuilder(String topic, Deserializer<K> keys, Deserializer<V> values) {
    super("queue");
    this.topic = topic;
    this.groupId = topic;
    this.keys = keys;
    this.values = values;
  }

  /** Adds an interceptor. They run in the order in which they were added. */
  public QueueBuilder<K, V> interceptor(ConsumerInterceptor<K, V> interceptor) {
    interceptors.add(interceptor);
    return this;
  }

  @Override
  QueueBuilder<K, V> self() {
    return this;
  }

  @Override
  boolean applyOwn(String key, PropertyText value) {
    switch (key) {
      case "group.id" -> groupId = value.text();
      case "client.rack" -> clientRack = value.text().strip();
      default -> {
        return false;
      }
    }
    return true;
  }

  /** The share group. Each group gets every message of the topic. Default: the topic's name. */
  public QueueBuilder<K, V> groupId(String id) {
    groupId = id;
    return this;
  }

  /** The rack of this client. The group prefers to give it partitions that are led in that rack. */
  public QueueBuilder<K, V> clientRack(String rack) {
    clientRack = rack;
    return this;
  }

  /** How many messages are handled at a time, each on its own thread: 1 to 1,000. Default: 1. */
  public QueueBuilder<K, V> concurrency(int threads) {
    concurrency = threads;
    return this;
  }

  /**
   * How many messages to fetch ahead of the handlers: 0 to 10,000, or {@link
   * QueueConfig#AUTOMATIC_PREFETCH}. This speeds up quick handlers, but keeps these messages from
   * other receivers.
   *
   * <p>By default, the queue fetches as many as its handlers finish in 20 ms, and at most 500. If
   * one of them has to wait for 0.1 to 0.2 s, they all go back, which uses none of their attempts.
   * Kafka's brokers cannot take them back, so with those the default is 0.
   *
   * <p>The queue stops fetching when it holds {@code concurrency + prefetch} messages, or when 16
   * MiB of batches are waiting. Fetches that already wait at other brokers can still deliver their
   * part of that number.
   */
  public QueueBuilder<K, V> prefetch(int messages) {
    prefetch = messages;
    return this;
  }

  /**
   * How long the lock of a message is renewed. After that it expires, so that a handler that hangs
   * does not keep its message forever. Default: 1 hour.
   */
  public QueueBuilder<K, V> maxRenewal(Duration time) {
    maxRenewal = time;
    return this;
  }

  /**
   * The settings so far.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  public QueueConfig config() {
    return new QueueConfig(
        clientConfig(), topic, groupId, concurrency, prefetch, maxRenewal, clientRack);
  }

  /**
   * Creates the queue. It connects in {@link Queue#receive}.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public Queue<K, V> build() {
    return new ShareQueue<>(config(), new RecordDecoder<>(keys, values, interceptors));
  }
}
