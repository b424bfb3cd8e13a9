package {{package}};

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;

/** Runs the application until Ctrl-C. Each argument is KEY=VALUE or a file with settings. */
public final class Main {
  private static final int PARTITIONS = 4;

  private Main() {}

  public static void main(String[] args) throws Exception {
    Properties settings = settings(args);
    createTopics(settings);

    KafkaStreams streams = new KafkaStreams(WordCount.topology(), settings);
    CountDownLatch failed = new CountDownLatch(1);
    streams.setStateListener(
        (state, before) -> {
          System.out.println(settings.get("application.id") + " is " + state);
          if (state == KafkaStreams.State.ERROR) {
            failed.countDown();
          }
        });
    // An instance that leaves the group hands its tasks to the others at once.
    CloseOptions leave =
        CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP)
            .withTimeout(Duration.ofSeconds(20));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(leave)));
    streams.start();

    failed.await();
    System.exit(1); // so that a supervisor starts it again
  }

  static Properties settings(String... overrides) throws IOException {
    Properties settings = new Properties();
    try (var defaults = Main.class.getResourceAsStream("/streams.properties")) {
      settings.load(defaults);
    }
    for (String override : overrides) {
      String[] setting = override.split("=", 2);
      if (setting.length == 2) {
        settings.put(setting[0], setting[1]);
      } else {
        try (var file = Files.newBufferedReader(Path.of(override))) {
          settings.load(file);
        }
      }
    }
    return settings;
  }

  /** Creates the input and output topics, because Kafka Streams creates only its internal ones. */
  static void createTopics(Properties settings) throws IOException, InterruptedException {
    var options = new ListTopicsOptions().timeoutMs(15_000);
    try (Admin admin = Admin.create(settings)) {
      List<String> missing = new ArrayList<>(List.of(WordCount.INPUT, WordCount.OUTPUT));
      missing.removeAll(admin.listTopics(options).names().get());
      for (String name : missing) {
        NewTopic topic = new NewTopic(name, Optional.of(PARTITIONS), Optional.empty());
        try {
          admin.createTopics(List.of(topic)).all().get();
        } catch (ExecutionException e) {
          if (!(e.getCause() instanceof TopicExistsException)) { // another instance was faster
            throw e;
          }
        }
      }
    } catch (ExecutionException e) {
      String cluster = settings.getProperty("bootstrap.servers");
      throw new IOException("cannot create the topics on " + cluster, e.getCause());
    }
  }
}
