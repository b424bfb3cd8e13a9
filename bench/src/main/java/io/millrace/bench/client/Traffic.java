package io.millrace.bench.client;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/** Writes and reads records of one shape on six partitions. Connecting is not measured. */
public final class Traffic {
  private static final int PARTITIONS = 6;
  private static final long BACKLOG_BYTES = 200_000_000;
  private static final Duration READ_LIMIT = Duration.ofMinutes(1);

  private final Clients clients;
  private final Shape shape;
  private final Map<String, Object> connection;
  private final Map<String, Object> producerSettings;
  private final byte[][] keys;
  private final byte[][] values;
  private int topics;

  public Traffic(Clients clients, Shape shape, Map<String, String> producerOverrides) {
    this.clients = clients;
    this.shape = shape;
    this.keys = shape.keys();
    this.values = shape.values();
    this.connection = Map.of("bootstrap.servers", clients.bootstrap());
    this.producerSettings = new HashMap<>(connection);
    producerSettings.put("compression.type", shape.compression());
    producerSettings.putAll(producerOverrides);
  }

  /** Sends as fast as it can to a new topic, which it deletes afterwards to save disk space. */
  public List<Figure> produce(Library library, Duration length) throws Exception {
    String topic = "produce-" + shape.name() + "-" + topics++;
    clients.createOnce(topic, PARTITIONS, 1);
    long end = System.nanoTime() + length.toNanos();
    List<Figure> figures =
        send(library, topic, sent -> sent % 256 != 0 || System.nanoTime() - end < 0);
    clients.admin().deleteTopics(List.of(topic)).all().get();
    return figures;
  }

  /** Writes the backlog with kafka-clients, as most producers would. */
  public void writeBacklog() throws Exception {
    clients.createOnce(backlog(), PARTITIONS, 1);
    send(new KafkaLibrary(), backlog(), sent -> sent < BACKLOG_BYTES / shape.valueBytes());
  }

  private String backlog() {
    return "consume-" + shape.name();
  }

  /** Reads the backlog again and again, each time with a new consumer. */
  public List<Figure> consume(Library library, Duration length) throws Exception {
    var watch = new Stopwatch();
    long end = System.nanoTime() + length.toNanos();
    do {
      try (var reader = library.reader(connection, backlog(), PARTITIONS)) {
        long first = read(reader, 1);
        watch.start();
        watch.stop(read(reader, BACKLOG_BYTES - first));
      }
    } while (System.nanoTime() - end < 0);
    return watch.figures();
  }

  private static long read(Library.Reader reader, long atLeast) {
    long deadline = System.nanoTime() + READ_LIMIT.toNanos();
    long bytes = 0;
    while (bytes < atLeast) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "read only %d of %d bytes in %d s".formatted(bytes, atLeast, READ_LIMIT.toSeconds()));
      }
      bytes += reader.poll();
    }
    return bytes;
  }

  private List<Figure> send(Library library, String topic, LongPredicate goOn) throws Exception {
    var outcome = new CompletableFuture<List<Figure>>();
    try (var writer = library.writer(producerSettings, topic, outcome::completeExceptionally)) {
      send(writer, 0);
      writer.flush();
      var watch = new Stopwatch();
      watch.start();
      long sent = 1;
      while (goOn.test(sent)) {
        send(writer, sent++);
      }
      writer.flush();
      watch.stop((sent - 1) * shape.valueBytes());
      outcome.complete(watch.figures());
    }
    return outcome.get();
  }

  private void send(Library.Writer writer, long number) {
    int sample = (int) (number % values.length);
    writer.send(shape.keyed() ? keys[sample] : null, values[sample]);
  }
}
