package io.millrace.simulation;

import io.millrace.concurrent.Clock;
import io.millrace.log.PartitionLog;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.server.history.MarkFile;
import io.millrace.simulation.Invariants.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A broker's machine, whose disk can be copied, put back or replaced. The logs are on a simulated
 * disk. The few files that a node keeps beside them are in a real directory, its home.
 */
final class Machine implements SimulatedNode.Startup {

  /**
   * All files of a machine at one moment.
   *
   * @param home by name
   */
  record Copy(Backup logs, Map<String, byte @Nullable []> home, long mark) {

    /** Whether a segment or the journal has a record with this short key. */
    boolean hasKey(String key) {
      String withLength = (char) (2 * key.length()) + key; // a zigzag varint of one byte
      return logs.files().values().stream()
          .filter(Objects::nonNull)
          .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(withLength));
    }

    /** Whether a log of the partition has its usual name. */
    boolean hasLog(Place place) {
      return logs.files().entrySet().stream()
          .filter(file -> file.getKey().endsWith("-" + place.partition() + "/partition.metadata"))
          .map(file -> new String(Objects.requireNonNull(file.getValue()), StandardCharsets.UTF_8))
          .anyMatch(text -> text.contains(place.topicId().toString()));
    }
  }

  final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final List<Machine> all;
  private final Path home;
  private final SplittableRandom random;
  private @Nullable BrokerRun run;

  /**
   * Tells the model what a fault has done, with the metadata in which the broker has registered
   * again.
   */
  private @Nullable Consumer<MetadataImage> harm;

  /** Whether a disaster decides when this machine stops and starts. */
  boolean held;

  Machine(SimulatedCluster cluster, int id, List<Machine> all, Path home) {
    this.node = cluster.node(id);
    this.cluster = cluster;
    this.all = all;
    this.home = home;
    this.random = cluster.split();
    node.startWith(this);
  }

  @Override
  public Clock prepare() {
    run = new BrokerRun(cluster, node, all, home, random, this::registered);
    return run.clock();
  }

  @Override
  public Runnable join() {
    run().start();
    return run()::end;
  }

  /** The current run of the broker, or its last. */
  BrokerRun run() {
    return Objects.requireNonNull(run);
  }

  boolean isServing() {
    return node.isRunning() && run().stage() == BrokerRun.Stage.SERVING && !run().hasDiverged();
  }

  /** Whether the stopped broker has a log of the partition. A power cut can undo an erasure. */
  boolean hasLog(Place place) {
    return run().hadLogAtEnd(place) || copy().hasLog(place);
  }

  void startIfDown() {
    if (!node.isRunning()) {
      cluster.note("start of " + node.id);
      node.start();
    }
  }

  void crash() {
    if (node.isRunning()) {
      boolean powerLoss = random.nextBoolean();
      cluster.note((powerLoss ? "power loss of " : "kill of ") + node.id);
      node.crash(powerLoss);
    }
  }

  /** Stops the broker and keeps it down. Returns whether it has closed its logs. */
  boolean hold(boolean cleanly) {
    held = true;
    if (cleanly && node.isRunning()) {
      cluster.note("stop of " + node.id);
      node.stop(() -> {});
      cluster.time().runUntil("stop", () -> !node.isRunning(), TimeUnit.SECONDS.toNanos(30));
      return true;
    }
    crash();
    return false;
  }

  void release() {
    held = false;
    startIfDown();
  }

  /** Call before the files change. */
  void expectHarm(Consumer<MetadataImage> tell) {
    harm = tell;
  }

  private void registered(MetadataImage image) {
    if (harm != null) {
      harm.accept(image);
      harm = null;
    }
  }

  /**
   * The offsets in the open log of a partition. A closed or damaged log is not known to have any.
   */
  Predicate<Long> offsetsOf(Place place) {
    for (PartitionLog log : node.logs()) {
      if (place.equals(new Place(log.id().topicId(), log.id().partition()))
          && log.damage() == null) {
        return offset -> offset >= log.logStartOffset() && offset < log.logEndOffset();
      }
    }
    return offset -> false;
  }

  Copy copy() {
    if (node.isRunning()) {
      run().storePosition();
    }
    Map<String, byte @Nullable []> files = new TreeMap<>();
    try {
      for (Path file : filesAtHome()) {
        files.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Copy(node.backUp(""), files, MarkFile.read(home).orElse(Long.MAX_VALUE));
  }

  /** Replaces all files. The broker must not run. */
  void restore(Copy copy) {
    copy.logs.restore();
    try {
      for (Path file : filesAtHome()) {
        Files.delete(file);
      }
      for (var file : copy.home.entrySet()) {
        Files.write(home.resolve(file.getKey()), Objects.requireNonNull(file.getValue()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives the machine an empty disk. The broker must not run. */
  void wipe() {
    cluster.note("new disk in " + node.id);
    Copy empty = copy();
    empty.logs.files().clear();
    empty.home.clear();
    restore(empty);
  }

  private List<Path> filesAtHome() throws IOException {
    try (Stream<Path> files = Files.list(home)) {
      return files.toList();
    }
  }
}
