package io.millrace.connect.hosted;

import static java.util.Objects.requireNonNull;

import io.millrace.connect.ConnectDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/** Writes the lines of a file to a topic, with the settings and offsets of Kafka's file source. */
public final class FileSource extends SourceConnector {
  private Map<String, String> settings = Map.of();

  @Override
  public ConfigDef config() {
    return new ConfigDef()
        .define("file", Type.STRING, Importance.HIGH, "The file to follow.")
        .define("topic", Type.STRING, Importance.HIGH, "Where its lines go.")
        .define(
            "batch.size",
            Type.INT,
            10_000,
            ConfigDef.Range.atLeast(1),
            Importance.LOW,
            "The most lines in a transaction.");
  }

  @Override
  public void start(Map<String, String> given) {
    settings = given;
  }

  @Override
  public Class<LineTask> taskClass() {
    return LineTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return List.of(settings);
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> config) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public boolean alterOffsets(
      Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
    for (Map<String, ?> offset : offsets.values()) {
      if (offset != null
          && !(offset.get("position") instanceof Number position && position.longValue() >= 0)) {
        throw new ConnectException(
            "position is " + offset.get("position") + ", expected 0 or more");
      }
    }
    return true;
  }

  @Override
  public void stop() {}

  @Override
  public String version() {
    return ConnectDirectory.RUNTIME_VERSION;
  }

  /** Polls the file. */
  public static final class LineTask extends SourceTask {
    private static final long IDLE_MILLIS = 200;

    private Map<String, String> partition = Map.of();
    private String topic = "";
    private int batchSize;
    private @Nullable FollowedFile file;

    @Override
    public void start(Map<String, String> settings) {
      AbstractConfig config = new AbstractConfig(new FileSource().config(), settings, false);
      topic = config.getString("topic");
      batchSize = config.getInt("batch.size");
      partition = Map.of("filename", config.getString("file"));
      Map<String, Object> offset =
          Objects.requireNonNullElse(context.offsetStorageReader().offset(partition), Map.of());
      file = new FollowedFile(Path.of(config.getString("file")), FileOffset.of(offset));
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
      try {
        List<FollowedFile.Line> lines = requireNonNull(file).read(batchSize);
        if (lines.isEmpty()) {
          Thread.sleep(IDLE_MILLIS);
        }
        return lines.stream()
            .map(
                line ->
                    new SourceRecord(
                        partition, line.end().toMap(), topic, Schema.STRING_SCHEMA, line.text()))
            .toList();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void stop() {
      Utils.closeQuietly(file, "the followed file");
    }

    @Override
    public String version() {
      return ConnectDirectory.RUNTIME_VERSION;
    }
  }
}
