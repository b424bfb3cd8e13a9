import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/**
 * A Kafka Streams word count with exactly_once_v2. A run lasts from the first line sent until the committed counts include every word.
 * Arguments and output are those of {@link GroupBench}.
 */
final class WordCountBench {

  private static final int PARTITIONS = 6;
  private static final int LINES = 100_000;
  private static final int WORDS_PER_LINE = 10;
  private static final int VOCABULARY = 1_000;

  public static void main(String[] args) throws Exception {
    Map<String, Object> cluster = Map.of("bootstrap.servers", args[1]);
    try (Admin admin = Admin.create(cluster)) {
      admin.createTopics(List.of(new NewTopic("lines", PARTITIONS, (short) 3), new NewTopic("counts", PARTITIONS, (short) 3))).all().get();
    }
    Map<String, Object> committed = Map.of("bootstrap.servers", args[1], "isolation.level", "read_committed", "auto.offset.reset", "earliest");
    try (KafkaStreams streams = wordCount(args[1]);
        var producer = new KafkaProducer<>(cluster, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(committed, new StringDeserializer(), new LongDeserializer())) {
      streams.start();
      consumer.assign(IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition("counts", i)).toList());
      Random random = new Random(1);
      Map<String, Long> expected = new HashMap<>();
      Map<String, Long> counted = new HashMap<>();
      for (int run = -1; run < Integer.parseInt(args[3]); run++) {
        double cpuBefore = cpuSeconds(args[2]);
        long began = System.nanoTime();
        for (int i = 0; i < LINES; i++) {
          List<String> words = random.ints(WORDS_PER_LINE, 0, VOCABULARY).mapToObj(n -> "word" + n).toList();
          words.forEach(word -> expected.merge(word, 1L, Long::sum));
          producer.send(new ProducerRecord<>("lines", String.join(" ", words)));
        }
        while (!counted.equals(expected)) {
          consumer.poll(Duration.ofMillis(100)).forEach(count -> counted.put(count.key(), count.value()));
        }
        if (run >= 0) {
          System.out.printf(Locale.ROOT, "figure lines-per-second %.1f%n", LINES / ((System.nanoTime() - began) / 1e9));
          System.out.printf(Locale.ROOT, "figure lines-cpu-per-million %.1f%n", (cpuSeconds(args[2]) - cpuBefore) * 1e6 / LINES);
        }
      }
    }
  }

  private static KafkaStreams wordCount(String bootstrap) throws Exception {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("lines")
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word)
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
    Properties settings = new Properties();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("application.id", "word-count");
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("replication.factor", 3);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    settings.put("state.dir", Files.createTempDirectory("word-count").toString());
    return new KafkaStreams(builder.build(), settings);
  }

  /** The CPU time of the brokers, given as {@code 1=PID,2=PID}. */
  private static double cpuSeconds(String pids) {
    return Arrays.stream(pids.split(","))
        .map(node -> ProcessHandle.of(Long.parseLong(node.split("=")[1])).orElseThrow())
        .mapToDouble(process -> process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3)
        .sum();
  }
}
