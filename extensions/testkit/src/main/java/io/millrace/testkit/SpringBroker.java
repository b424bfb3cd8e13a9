package io.millrace.testkit;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** A running cluster behind the interface that Spring's test utilities take. Thread-safe. */
final class SpringBroker implements EmbeddedKafkaBroker {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int MAX_POLLS = 600;

  private final MillraceCluster cluster;
  private final int partitions;
  private final Set<String> topics = ConcurrentHashMap.newKeySet();
  private final Set<String> systemProperties = ConcurrentHashMap.newKeySet();
  private volatile int adminTimeoutSeconds;

  SpringBroker(EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
    partitions = annotation.partitions();
    adminTimeoutSeconds = annotation.adminTimeout();
    Stream.of(annotation.topics()).map(placeholders).forEach(topics::add);
    MillraceClusterBuilder builder = SpringBrokerSettings.of(annotation, placeholders);
    topics.forEach(topic -> builder.topic(topic, partitions));
    cluster = builder.start();
    Stream.of(
            SPRING_EMBEDDED_KAFKA_BROKERS,
            annotation.bootstrapServersProperty(),
            System.getProperty(BROKER_LIST_PROPERTY, ""))
        .filter(name -> !name.isBlank())
        .forEach(this::brokerListProperty);
  }

  MillraceCluster cluster() {
    return cluster;
  }

  @Override
  public void afterPropertiesSet() {}

  @Override
  public void destroy() {
    systemProperties.forEach(name -> System.getProperties().remove(name, getBrokersAsString()));
    cluster.close();
  }

  @Override
  public String getBrokersAsString() {
    return cluster.bootstrapServers();
  }

  @Override
  public Set<String> getTopics() {
    return Set.copyOf(topics);
  }

  @Override
  public int getPartitionsPerTopic() {
    return partitions;
  }

  @Override
  public EmbeddedKafkaBroker brokerListProperty(String name) {
    systemProperties.add(name);
    System.setProperty(name, getBrokersAsString());
    return this;
  }

  @Override
  public EmbeddedKafkaBroker adminTimeout(int seconds) {
    adminTimeoutSeconds = seconds;
    return this;
  }

  /** As in Spring, this has no effect on brokers that are running. */
  @Override
  public EmbeddedKafkaBroker kafkaPorts(int... ports) {
    return this;
  }

  /** As in Spring, this has no effect on brokers that are running. */
  @Override
  public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) {
    return this;
  }

  @Override
  public void addTopics(String... names) {
    addTopics(newTopics(names));
  }

  @Override
  public void addTopics(NewTopic... added) {
    Optional<Exception> failure =
        addTopicsWithResults(added).values().stream().filter(Objects::nonNull).findFirst();
    if (failure.isPresent()) {
      throw new KafkaException(failure.get());
    }
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(String... names) {
    return addTopicsWithResults(newTopics(names));
  }

  @Override
  @SuppressWarnings("NullAway") // the interface reports success as null
  public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
    Map<String, Exception> failures = new HashMap<>();
    var options = new CreateTopicsOptions().timeoutMs(adminTimeoutSeconds * 1000);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", getBrokersAsString()))) {
      for (NewTopic topic : added) {
        topics.add(topic.name());
        try {
          admin.createTopics(List.of(topic), options).all().get();
          failures.put(topic.name(), null);
        } catch (ExecutionException e) {
          failures.put(topic.name(), e);
        }
      }
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
    return failures;
  }

  private NewTopic[] newTopics(String... names) {
    short replicas = (short) cluster.nodeIds().size();
    return Stream.of(names)
        .map(name -> new NewTopic(name, partitions, replicas))
        .toArray(NewTopic[]::new);
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(String[]::new));
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
    consumeFromEmbeddedTopics(consumer, false, topic);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  @Override
  public void consumeFromEmbeddedTopics(
      Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
    List<String> wanted = List.of(names);
    if (!topics.containsAll(wanted)) {
      throw new IllegalStateException("not all of " + wanted + " are among the topics " + topics);
    }
    consumer.subscribe(wanted);
    for (int polls = 0; consumer.assignment().isEmpty(); polls++) {
      if (polls == MAX_POLLS) {
        throw new IllegalStateException("the consumer got no partition of " + wanted);
      }
      consumer.poll(POLL);
    }
    if (seekToEnd) {
      consumer.seekToEnd(consumer.assignment());
    } else {
      consumer.seekToBeginning(consumer.assignment());
    }
    // A seek is lazy, so it would skip what the test sends before the next poll.
    consumer.assignment().forEach(consumer::position);
  }
}
