package io.millrace.bench.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Wait;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The mean time of requests to a schema registry, one at a time, for random subjects. Each subject
 * has one Avro schema with ten fields. A registration adds a version, which is checked against the
 * first. It is then deleted outside the measurement, so that the registry keeps its size.
 */
public record SchemaRequests(String listener, int schemas) implements Workload {
  private static final int FIELDS = 10;

  private interface Request {
    void send(int subject) throws IOException;
  }

  @Override
  public void prepare(Cluster cluster) throws Exception {
    Wait.until("the schema registry", this::isListening);
    for (int subject = 0; subject < schemas; subject++) {
      if (subject % 1000 == 0) {
        System.err.printf("Registered %d of %d schemas%n", subject, schemas);
      }
      register(subject, FIELDS);
    }
  }

  /** In a new registry, this schema has the id 1. */
  void registerFirstUnder(String subject) throws Exception {
    Wait.until("the schema registry", this::isListening);
    call("POST", "/subjects/" + subject + "/versions", body(0, FIELDS));
  }

  private boolean isListening() throws IOException {
    try {
      call("GET", "/subjects", "");
      return true;
    } catch (ConnectException notYet) {
      return false;
    }
  }

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    Meter meter = new Meter(cluster);
    Duration each = length.dividedBy(4);
    Request nothing = subject -> {};
    return meter.withNotes(
        time(
            "lookup by id",
            each,
            subject -> call("GET", "/schemas/ids/" + (subject + 1), ""),
            nothing),
        time(
            "lookup by text",
            each,
            subject -> call("POST", path(subject), body(subject, FIELDS)),
            nothing),
        time(
            "registration",
            each.multipliedBy(2),
            subject -> register(subject, FIELDS + 1),
            this::deleteLatest));
  }

  private Figure time(String title, Duration length, Request measured, Request undo)
      throws IOException {
    SplittableRandom random = new SplittableRandom();
    long began = System.nanoTime();
    long nanos = 0;
    int count = 0;
    do {
      int subject = random.nextInt(schemas);
      long before = System.nanoTime();
      measured.send(subject);
      nanos += System.nanoTime() - before;
      count++;
      undo.send(subject);
    } while (System.nanoTime() - began < length.toNanos());
    return Figure.cost(title + ", µs", nanos / 1e3 / count);
  }

  private void register(int subject, int fields) throws IOException {
    call("POST", path(subject) + "/versions", body(subject, fields));
  }

  private void deleteLatest(int subject) throws IOException {
    String version = call("DELETE", path(subject) + "/versions/latest", "").strip();
    call("DELETE", path(subject) + "/versions/" + version + "?permanent=true", "");
  }

  private static String path(int subject) {
    return "/subjects/s" + subject;
  }

  private static String body(int subject, int fields) {
    String schema =
        IntStream.range(0, fields)
            .mapToObj(i -> "{'name':'field" + i + "','type':'long','default':0}")
            .collect(
                Collectors.joining(
                    ",", "{'type':'record','name':'R" + subject + "','fields':[", "]}"));
    return "{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}";
  }

  private String call(String method, String path, String body) throws IOException {
    var connection =
        (HttpURLConnection) URI.create("http://" + listener + path).toURL().openConnection();
    connection.setRequestMethod(method);
    if (!body.isEmpty()) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      connection.getOutputStream().write(body.getBytes(UTF_8));
    }
    try (InputStream answer = connection.getInputStream()) {
      return new String(answer.readAllBytes(), UTF_8);
    }
  }
}
