package io.millrace.connect.worker;

import io.millrace.connect.ConnectFailure;
import io.millrace.connect.api.ConfigCheck;
import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.Obstacle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds out whether one run of a task makes no progress, although it has not failed. */
final class ProgressWatch {
  private static final long INTERVAL_SECONDS = 10;
  private static final long LASTING_SECONDS = 20;

  private final ConnectApi api;
  private final String connector;
  private long nextCheck;
  private long lastClear;
  private Optional<String> problem = Optional.empty();
  private @Nullable BasicFileAttributes followed;
  private boolean isRotated;

  ProgressWatch(ConnectApi api, String connector, long nowSeconds) {
    this.api = api;
    this.connector = connector;
    this.nextCheck = nowSeconds;
    this.lastClear = nowSeconds;
  }

  Optional<String> problem(long nowSeconds) {
    if (nowSeconds >= nextCheck) {
      nextCheck = nowSeconds + INTERVAL_SECONDS;
      Map<String, String> config = api.config(connector);
      Optional<Obstacle> obstacle =
          api.obstacle(config)
              .or(() -> rotation(config))
              .filter(
                  found ->
                      found.kind() == Obstacle.Kind.PERMANENT
                          || !api.position(connector).isInSnapshot());
      if (obstacle.isEmpty()) {
        lastClear = nowSeconds;
      }
      problem =
          obstacle
              .filter(
                  found ->
                      found.kind() == Obstacle.Kind.PERMANENT
                          || nowSeconds - lastClear >= LASTING_SECONDS)
              .map(Obstacle::cause);
    }
    return problem;
  }

  /** Kafka's own file source keeps reading a file that has been renamed or cut. */
  private Optional<Obstacle> rotation(Map<String, String> config) {
    String file = config.get("file");
    if (file == null
        || file.contains("${")
        || !config.getOrDefault(ConfigCheck.CLASS, "").contains("FileStreamSource")) {
      return Optional.empty();
    }
    try {
      BasicFileAttributes now = Files.readAttributes(Path.of(file), BasicFileAttributes.class);
      isRotated |=
          followed != null
              && (!Objects.equals(followed.fileKey(), now.fileKey())
                  || now.size() < followed.size());
      followed = now;
    } catch (IOException e) {
      return Optional.of(
          new Obstacle(
              Obstacle.Kind.IF_LASTING, "cannot read the file: " + ConnectFailure.causeOf(e)));
    }
    return isRotated
        ? Optional.of(
            new Obstacle(
                Obstacle.Kind.PERMANENT,
                file
                    + " was rotated, which this connector does not follow. Delete it, and create one with --from-file under a new name"))
        : Optional.empty();
  }
}
