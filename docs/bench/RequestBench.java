import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * What a produce request costs the brokers of a running cluster on this machine: CPU, context switches and flushes. Works with any broker that speaks the
 * Kafka protocol, on Linux. Prints one line {@code figure NAME VALUE} per figure and run; {@code docs/bench/requests} makes a table of them.
 *
 * <p>Arguments: WORKLOAD BOOTSTRAP PIDS; PIDS as {@code 1=PID,2=PID}. Every broker gets a replica of each partition. Each line of the input starts a run
 * of that many seconds, and an empty line ends its figures.
 */
public final class RequestBench {

  /** Counters since the start. Flushes are those that reach any disk of the machine. */
  private record Sample(long nanos, long records, double requests, double cpuSeconds, double clientCpuSeconds, long switches, long flushes) {}

  private final List<Path> brokers = new ArrayList<>();
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final LongAdder acknowledged = new LongAdder();
  private final String topic = "requests-" + System.currentTimeMillis();
  private final String bootstrap;
  private volatile CountDownLatch running = new CountDownLatch(1);

  private RequestBench(String bootstrap, String pids) {
    this.bootstrap = bootstrap;
    for (String entry : pids.split(",")) {
      brokers.add(Path.of("/proc", entry.split("=")[1]));
    }
  }

  public static void main(String[] args) throws Exception {
    RequestBench bench = new RequestBench(args[1], args[2]);
    int recordBytes = args[0].equals("large-records") ? 1024 : 100;
    if (args[0].equals("small-requests")) {
      bench.sendSmallRequests(recordBytes);
    } else {
      bench.sendBatches(recordBytes);
    }
    Scanner runs = new Scanner(System.in);
    while (runs.hasNextInt()) {
      bench.running.countDown();
      Thread.sleep(1000); // until the client's buffer is full
      Sample before = bench.sample();
      Thread.sleep(1000L * runs.nextInt());
      report(before, bench.sample(), recordBytes);
      bench.running = new CountDownLatch(1);
      bench.producers.forEach(KafkaProducer::flush);
      figure("memory", bench.residentMegabytes());
      System.out.println();
    }
    System.exit(0);
  }

  /** One producer with default settings sends as fast as it can. */
  private void sendBatches(int recordBytes) throws Exception {
    createTopic(6);
    KafkaProducer<byte[], byte[]> producer = producer(5);
    byte[] value = value(recordBytes);
    Callback count = (metadata, failure) -> count(failure);
    repeat(() -> producer.send(new ProducerRecord<>(topic, value), count));
  }

  /** Sixteen producers that do not linger. Each has its own partition and five unacknowledged records. */
  private void sendSmallRequests(int recordBytes) throws Exception {
    createTopic(16);
    for (int partition = 0; partition < 16; partition++) {
      KafkaProducer<byte[], byte[]> producer = producer(0);
      ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, partition, null, value(recordBytes));
      Semaphore window = new Semaphore(5);
      repeat(
          () -> {
            window.acquireUninterruptibly();
            producer.send(
                record,
                (metadata, failure) -> {
                  window.release();
                  count(failure);
                });
          });
    }
  }

  private void count(Exception failure) {
    if (failure != null) {
      failure.printStackTrace();
      System.exit(1);
    }
    acknowledged.increment();
  }

  private void repeat(Runnable send) {
    new Thread(
            () -> {
              try {
                while (true) {
                  running.await();
                  send.run();
                }
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            })
        .start();
  }

  private static byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    new Random(1).nextBytes(value);
    return value;
  }

  private void createTopic(int partitions) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.createTopics(List.of(new NewTopic(topic, partitions, (short) brokers.size()))).all().get();
    }
  }

  private KafkaProducer<byte[], byte[]> producer(int lingerMs) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "acks", "all", "linger.ms", lingerMs);
    producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    return producers.get(producers.size() - 1);
  }

  private static void report(Sample before, Sample after, int recordBytes) {
    double seconds = (after.nanos - before.nanos) / 1e9;
    double records = after.records - before.records;
    double requests = after.requests - before.requests;
    double cpu = after.cpuSeconds - before.cpuSeconds;
    figure("records", records / seconds);
    figure("megabytes", records * recordBytes / 1e6 / seconds);
    figure("requests", requests / seconds);
    figure("cpu-per-gigabyte", cpu / (records * recordBytes / 1e9));
    figure("cpu-per-record", cpu * 1e6 / records);
    figure("cpu-per-request", cpu * 1e6 / requests);
    figure("client-cpu-per-request", (after.clientCpuSeconds - before.clientCpuSeconds) * 1e6 / requests);
    figure("switches", (after.switches - before.switches) / requests);
    figure("flushes", (after.flushes - before.flushes) / requests);
  }

  private static void figure(String name, double value) {
    System.out.printf(Locale.ROOT, "figure %s %.4f%n", name, value);
  }

  private Sample sample() throws IOException {
    double requests =
        producers.stream()
            .flatMap(producer -> producer.metrics().values().stream())
            .filter(metric -> metric.metricName().name().equals("request-total") && metric.metricName().group().equals("producer-metrics"))
            .mapToDouble(metric -> (Double) metric.metricValue())
            .sum();
    return new Sample(System.nanoTime(), acknowledged.sum(), requests, cpuSeconds(brokers), cpuSeconds(List.of(Path.of("/proc/self"))), switches(), flushes());
  }

  private static double cpuSeconds(List<Path> processes) throws IOException {
    long ticks = 0;
    for (Path process : processes) {
      String stat = Files.readString(process.resolve("stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      ticks += Long.parseLong(fields[11]) + Long.parseLong(fields[12]); // user and system
    }
    return ticks / 100.0;
  }

  private long switches() throws IOException {
    long switches = 0;
    for (Path broker : brokers) {
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(broker.resolve("task"))) {
        for (Path thread : threads) {
          switches += status(thread, "ctxt_switches");
        }
      }
    }
    return switches;
  }

  private double residentMegabytes() {
    return brokers.stream().mapToLong(broker -> status(broker, "VmRSS")).sum() / 1024.0;
  }

  /** The sum of the matching lines in the status of a process or thread; 0 if it has ended. */
  private static long status(Path task, String key) {
    try {
      return Files.readAllLines(task.resolve("status")).stream().filter(line -> line.contains(key)).mapToLong(line -> Long.parseLong(line.split("\\s+")[1])).sum();
    } catch (IOException ended) {
      return 0;
    }
  }

  private static long flushes() throws IOException {
    return Files.readAllLines(Path.of("/proc/diskstats")).stream().mapToLong(line -> Long.parseLong(line.trim().split("\\s+")[18])).sum();
  }
}
