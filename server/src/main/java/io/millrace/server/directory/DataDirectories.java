package io.millrace.server.directory;

import io.millrace.common.files.CheckedText;
import io.millrace.common.files.DurableFiles;
import io.millrace.common.files.PrivateDirectories;
import io.millrace.common.files.RealPaths;
import io.millrace.log.LogDirectory;
import io.millrace.log.storage.FileLogStorage;
import io.millrace.log.storage.SpareFile;
import io.millrace.protocol.Uuid;
import io.millrace.server.node.NodeStartException;
import java.io.Closeable;
import java.io.IOException;
import java.io.StringReader;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directories of the node. A small file in each has the ids of the node, the cluster and
 * all data directories of the node. So a directory of another node or cluster is never used, and
 * the node notices when a disk is not mounted or was replaced.
 *
 * <p>Confined to the start thread.
 */
public final class DataDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectories.class);
  public static final String FILE = "meta.properties";

  /** Stands in for the file, because an operator cannot make its ids again. */
  public static final String COPY = FILE + ".copy";

  /**
   * Kafka's files have the same name. Its tools can read ours, which {@code add-controller} needs.
   * Its brokers refuse the directory, because no broker has this id.
   */
  private static final String NO_KAFKA_BROKER = "-1";

  /** The version in which Kafka reads {@code broker.id} and ignores {@code node.id}. */
  private static final String VERSION = "0";

  /** A directory that Kafka has used contains at least one of these. */
  private static final List<String> KAFKAS_FILES =
      List.of("__cluster_metadata-0", "replication-offset-checkpoint");

  /**
   * The content of the file.
   *
   * @param firstId the id of the node's first directory, with which the node is registered. It
   *     stays the same when other directories are added or replaced
   * @param known the ids of all directories that may have logs of the node; empty in a new one
   * @param replaced the ids of former directories whose replicas were all rebuilt in others
   */
  private record Identity(
      String version,
      int nodeId,
      Uuid directoryId,
      @Nullable Uuid firstId,
      Set<Uuid> known,
      Set<Uuid> replaced,
      @Nullable String clusterId) {}

  private record Directory(Path path, Identity identity) {}

  private final List<Directory> usable;
  private final Map<String, String> unusable;

  private final Uuid registeredAs;
  private final Set<Uuid> missing;
  private final Set<Uuid> replaced = new TreeSet<>();

  private DataDirectories(
      List<Directory> usable, Map<String, String> unusable, Uuid registeredAs, Set<Uuid> missing) {
    this.usable = usable;
    this.unusable = unusable;

    this.registeredAs = registeredAs;
    this.missing = missing;
    usable.forEach(directory -> replaced.addAll(directory.identity().replaced()));
    usable.forEach(directory -> replaced.remove(directory.identity().directoryId()));
  }

  /**
   * Checks that the directories are new or belong to this node and to one cluster. Writes nothing,
   * so that foreign data is left untouched.
   *
   * @return their cluster; null if they are new
   * @throws NodeStartException naming the directory and its owner
   */
  public static @Nullable String check(Collection<Path> paths, int nodeId) {
    Path first = null;
    String cluster = null;
    requireDistinct(paths);
    for (Path path : paths) {
      String found;
      try {
        Identity identity = find(path, nodeId);
        found = identity == null ? null : identity.clusterId();
      } catch (IOException e) {
        continue; // open() reports it, and can do without one of several directories
      }
      if (found != null && cluster != null && !found.equals(cluster)) {
        throw new NodeStartException(
            "data directory "
                + path
                + " belongs to cluster "
                + found
                + ", but "
                + first
                + " belongs to cluster "
                + cluster);
      }
      if (found != null) {
        first = path;
        cluster = found;
      }
    }
    return cluster;
  }

  private static void requireDistinct(Collection<Path> paths) {
    Map<Path, Path> names = new HashMap<>();
    for (Path path : paths) {
      Path real = RealPaths.of(path);
      Path other = names.putIfAbsent(real, path);
      if (other != null && !other.equals(path)) {
        throw new NodeStartException(
            "data directories %s and %s are both %s. Remove one of them from log.dirs."
                .formatted(other, path, real));
      }
    }
  }

  /**
   * Opens or creates the directories. Skips a directory that cannot be written, if another one can
   * be used.
   *
   * @throws NodeStartException if none can be used, or one belongs to another node
   */
  public static DataDirectories open(List<Path> paths, int nodeId, SplittableRandom random) {
    List<Directory> usable = new ArrayList<>();
    Map<String, String> problems = new LinkedHashMap<>();
    for (Path path : paths) {
      try {
        usable.add(new Directory(path, prepare(path, nodeId, random)));
      } catch (IOException e) {
        problems.put(path.toString(), "cannot use data directory " + path + ": " + explain(e));
      }
    }
    Set<Uuid> replaced = new TreeSet<>();
    usable.forEach(directory -> replaced.addAll(directory.identity().replaced()));
    for (Directory directory : usable) {
      // A voter must not return with an old vote.
      if (replaced.contains(directory.identity().directoryId())
          && Files.exists(ofQuorum(directory.path()))) {
        throw new NodeStartException(
            "data directory %s is out of date: its replicas were rebuilt while it was missing. Move its files away or remove it from log.dirs, and start the node again"
                .formatted(directory.path()));
      }
    }
    if (usable.isEmpty()) {
      throw new NodeStartException(String.join("; ", problems.values()));
    }
    problems.values().forEach(problem -> LOG.error("{}; continuing with the others", problem));
    Set<Uuid> missing = missing(usable);
    if (missing.size() > problems.size()) {
      LOG.error(
          "data directories of this node are missing, ids={}{}. If a disk is not mounted, mount it"
              + " and restart the node",
          missing,
          empty(usable));
    }
    return new DataDirectories(usable, problems, registeredAs(usable), missing);
  }

  private static Uuid registeredAs(List<Directory> usable) {
    for (Directory directory : usable) {
      Uuid first = directory.identity().firstId();
      if (first != null) {
        return first;
      }
    }
    return usable.get(0).identity().directoryId();
  }

  /** The ids that the usable directories list but that were not found. */
  private static Set<Uuid> missing(List<Directory> usable) {
    Set<Uuid> missing = new TreeSet<>();
    for (Directory directory : usable) {
      missing.addAll(directory.identity().known());
    }
    usable.forEach(directory -> missing.remove(directory.identity().directoryId()));
    return missing;
  }

  private static String empty(List<Directory> usable) {
    List<Path> empty =
        usable.stream()
            .filter(directory -> directory.identity().known().isEmpty())
            .map(Directory::path)
            .toList();
    return empty.isEmpty() ? "" : " empty=" + empty;
  }

  static String explain(IOException e) {
    if (e instanceof AccessDeniedException denied) {
      return "permission denied for user %s on %s; let that user read and write the directory and all its files"
          .formatted(System.getProperty("user.name"), denied.getFile());
    }
    if (e instanceof FileAlreadyExistsException taken) {
      Path file = Path.of(String.valueOf(taken.getFile()));
      return Files.isSymbolicLink(file) && !Files.exists(file)
          ? "%s is a symbolic link to %s, which does not exist; mount its disk, or create it"
              .formatted(file, RealPaths.of(file))
          : "it is not a directory";
    }
    if (e instanceof NoSuchFileException) {
      return "it does not exist and cannot be created";
    }
    if (e instanceof FileSystemException known && known.getReason() != null) {
      return known.getReason();
    }
    String message = e.getMessage();
    return e.getClass().getSimpleName() + (message == null ? "" : " " + message);
  }

  /**
   * Locks a directory against other processes until the result is closed.
   *
   * @throws NodeStartException if another process uses it
   */
  public static Closeable lock(Path directory) {
    try {
      FileChannel channel =
          FileChannel.open(
              directory.resolve(".node-lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (isLocked(channel)) {
        return channel;
      }
      channel.close();
    } catch (IOException e) {
      throw new NodeStartException("cannot use data directory " + directory + ": " + explain(e), e);
    }
    throw new NodeStartException(
        "data directory " + directory + " is in use by another Millrace process");
  }

  private static boolean isLocked(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException sameProcess) {
      return false;
    }
  }

  private static Identity prepare(Path path, int nodeId, SplittableRandom random)
      throws IOException {
    Identity known = find(path, nodeId);
    DurableFiles.createDirectories(path);
    PrivateDirectories.restrict(path);
    if (Files.exists(path.resolve(SpareFile.NAME))) {
      FileLogStorage files = FileLogStorage.at(path);
      SpareFile.releaseIfNeeded(files); // the quorum writes before the logs are opened
      files.closeFiles();
    }
    // The file stays empty, because a full disk is opened too, and waits for space.
    Path probe = path.resolve(".millrace-probe");
    Files.write(probe, new byte[0]);
    Files.delete(probe);
    if (known != null) {
      repair(path);
      return known;
    }
    Identity identity =
        new Identity(VERSION, nodeId, Uuid.random(random), null, Set.of(), Set.of(), null);
    write(path, identity);
    return identity;
  }

  private static void repair(Path directory) throws IOException {
    if (needsCopy(directory)) {
      LOG.warn(
          "replacing a missing or damaged file with its copy. To change the file by hand, remove its"
              + " first line, which is a checksum, path={}",
          directory.resolve(FILE));
      DurableFiles.replace(directory.resolve(FILE), Files.readAllBytes(directory.resolve(COPY)));
    }
  }

  private static boolean needsCopy(Path directory) throws IOException {
    if (!isIntact(directory.resolve(COPY))) {
      return false;
    }
    try {
      read(directory.resolve(FILE));
      return false;
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return true;
    }
  }

  /** Whether a file has a checksum that is right. */
  private static boolean isIntact(Path file) throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    return CheckedText.hasChecksum(bytes) && !CheckedText.isDamaged(bytes);
  }

  /**
   * The identity of a directory; null if it is new.
   *
   * @throws NodeStartException if it belongs to another node or to Kafka
   */
  private static @Nullable Identity find(Path path, int nodeId) throws IOException {
    Path file = path.resolve(needsCopy(path) ? COPY : FILE);
    if (!Files.exists(file)) {
      if (KAFKAS_FILES.stream().anyMatch(name -> Files.exists(path.resolve(name)))) {
        throw kafkas(path);
      }
      if (hasHadLogs(path)) {
        throw new NodeStartException(
            "data directory "
                + path
                + " has been used, but has no "
                + FILE
                + ", so it may belong to another node or cluster. Restore that file, or use an empty"
                + " directory. Nothing was changed.");
      }
      return null;
    }
    Identity identity;
    try {
      identity = read(file);
    } catch (IllegalArgumentException e) {
      throw new NodeStartException(
          file
              + " is invalid: "
              + e.getMessage()
              + ". Restore that file, or use an empty directory if other nodes have the replicas."
              + " Nothing was changed.",
          e);
    }
    if (identity.nodeId() != nodeId) {
      throw new NodeStartException(
          "data directory "
              + path
              + " belongs to node.id="
              + identity.nodeId()
              + ", this node is node.id="
              + nodeId);
    }
    return identity;
  }

  /** A broker writes a checkpoint when it opens a directory, before it stores the cluster id. */
  private static boolean hasHadLogs(Path path) {
    return Files.exists(path.resolve(LogDirectory.CHECKPOINT_FILE));
  }

  private static NodeStartException kafkas(Path path) {
    return new NodeStartException(
        path
            + " contains Apache Kafka data. Set log.dirs to a new directory. Nothing was"
            + " changed. In a container, use a new volume. To copy the topics, see"
            + " docs/moving-from-kafka.md.");
  }

  /**
   * Older Millrace files have no broker id, but they have a first directory id whenever they have a
   * cluster id.
   */
  private static boolean isKafkas(Properties properties) {
    return !NO_KAFKA_BROKER.equals(properties.getProperty("broker.id"))
        && !properties.containsKey("first.directory.id")
        && (properties.containsKey("cluster.id") || properties.containsKey("broker.id"));
  }

  /**
   * @throws IllegalArgumentException if the file is damaged
   */
  private static Identity read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    if (CheckedText.isDamaged(bytes)) {
      throw new IllegalArgumentException("its checksum is wrong");
    }
    Properties properties = new Properties();
    properties.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
    if (isKafkas(properties)) {
      throw kafkas(Objects.requireNonNull(file.getParent()));
    }
    String firstId = properties.getProperty("first.directory.id");
    return new Identity(
        properties.getProperty("version", ""),
        Integer.parseInt(properties.getProperty("node.id", "")),
        Uuid.parse(properties.getProperty("directory.id", "")),
        firstId == null ? null : Uuid.parse(firstId),
        parseIds(properties.getProperty("known.directory.ids", "")),
        parseIds(properties.getProperty("replaced.directory.ids", "")),
        properties.getProperty("cluster.id"));
  }

  private static Set<Uuid> parseIds(String text) {
    Set<Uuid> ids = new TreeSet<>();
    for (String id : text.split(",")) {
      if (!id.isEmpty()) {
        ids.add(Uuid.parse(id));
      }
    }
    return ids;
  }

  /** Whether release 0.1 was the last to join a cluster with one of these directories. */
  public boolean areOfFirstRelease() {
    return usable.stream().anyMatch(directory -> directory.identity().version().equals("1"));
  }

  public List<Path> paths() {
    return usable.stream().map(Directory::path).toList();
  }

  /** Directories that cannot be used but may have current logs, with the reason. */
  public Map<String, String> unusable() {
    return Map.copyOf(unusable);
  }

  /**
   * Whether a directory with logs of this node is neither usable nor among {@link #unusable}: its
   * disk is not mounted or was replaced, or {@code log.dirs} no longer has it.
   */
  public boolean anyMissing() {
    return missing.size() > unusable.size();
  }

  /**
   * Treats a directory that has kept only its {@value #FILE} as a missing one. Otherwise its
   * replicas would start empty and count as complete. Call it before the logs are opened.
   */
  public void noticeEmptied(SplittableRandom random) {
    String cluster = clusterId();
    for (Directory directory : List.copyOf(usable)) {
      if (cluster != null
          && directory.identity().clusterId() != null
          && !hasHadLogs(directory.path())) {
        LOG.warn(
            "data directory lacks its {}, so it may have lost logs too; missing replicas must be rebuilt, path={}",
            LogDirectory.CHECKPOINT_FILE,
            directory.path());
        missing.add(Uuid.random(random)); // stands for the former content
        store(cluster);
      }
    }
  }

  /**
   * Forgets the missing directories. Call it when every replica of this node has a log. Does
   * nothing while there are unusable directories, because they may have the missing ids.
   */
  public void forgetMissing(String clusterId) {
    if (unusable.isEmpty()) {
      LOG.info("every replica has a log, forgetting the missing data directories, ids={}", missing);
      replaced.addAll(missing);
      missing.clear();
      store(clusterId);
    }
  }

  /** The id under which the node is registered. It changes only if all directories are replaced. */
  public Uuid directoryId() {
    return registeredAs;
  }

  /** The id of a directory; {@link Uuid#ZERO} if it is not one of these or cannot be used. */
  public Uuid idOf(Path path) {
    return usable.stream()
        .filter(directory -> directory.path().equals(path))
        .map(directory -> directory.identity().directoryId())
        .findFirst()
        .orElse(Uuid.ZERO);
  }

  /** The cluster of the directories; null if none has stored it yet. */
  public @Nullable String clusterId() {
    for (Directory directory : usable) {
      if (directory.identity().clusterId() != null) {
        return directory.identity().clusterId();
      }
    }
    return null;
  }

  /**
   * Checks that the directories belong to the cluster, and stores the missing ids in them.
   *
   * @throws NodeStartException naming both clusters
   */
  public void joinCluster(String clusterId) {
    requireCluster(clusterId);
    store(clusterId);
  }

  /** The check of {@link #joinCluster} alone. Writes nothing. */
  public void requireCluster(String clusterId) {
    for (Directory directory : usable) {
      String known = directory.identity().clusterId();
      if (known != null && !known.equals(clusterId)) {
        throw new NodeStartException(
            "data directory "
                + directory.path()
                + " belongs to cluster "
                + known
                + ", but the voters belong to cluster "
                + clusterId
                + ". Check log.dirs, metadata.log.dir and the addresses of the voters, and that all"
                + " disks are mounted.");
      }
    }
  }

  private void store(String clusterId) {
    Set<Uuid> known = new TreeSet<>(missing);
    usable.forEach(directory -> known.add(directory.identity().directoryId()));
    for (int i = 0; i < usable.size(); i++) {
      Path path = usable.get(i).path();
      Identity old = usable.get(i).identity();
      Identity now =
          new Identity(
              VERSION,
              old.nodeId(),
              old.directoryId(),
              registeredAs,
              known,
              new TreeSet<>(replaced),
              clusterId);
      if (!now.equals(old) || !isStored(path, now)) {
        try {
          write(path, now);
          usable.set(i, new Directory(path, now));
        } catch (IOException e) {
          String problem = "cannot write " + path.resolve(FILE) + ": " + explain(e);
          if (old.clusterId() == null) {
            throw new NodeStartException(problem, e);
          }
          LOG.warn("{}; continuing without recording the ids of the other directories", problem);
        }
      }
    }
  }

  private static void appendIds(StringBuilder text, String key, Set<Uuid> ids) {
    if (!ids.isEmpty()) {
      text.append(
          ids.stream().map(Uuid::toString).collect(Collectors.joining(",", key + "=", "\n")));
    }
  }

  /** False after an earlier release has written the file, or the copy was lost. */
  private static boolean isStored(Path directory, Identity identity) {
    byte[] expected = encode(identity);
    try {
      return Arrays.equals(Files.readAllBytes(directory.resolve(FILE)), expected)
          && Arrays.equals(Files.readAllBytes(directory.resolve(COPY)), expected);
    } catch (IOException e) {
      return false;
    }
  }

  private static void write(Path directory, Identity identity) throws IOException {
    DurableFiles.replace(directory.resolve(FILE), encode(identity));
    if (identity.clusterId() != null) { // until then, the directory has nothing to lose
      DurableFiles.replace(directory.resolve(COPY), encode(identity));
    }
  }

  private static byte[] encode(Identity identity) {
    StringBuilder text = new StringBuilder();
    text.append("version=").append(identity.version()).append('\n');
    text.append("# This id keeps Apache Kafka from using a directory of Millrace.\n");
    text.append("broker.id=").append(NO_KAFKA_BROKER).append('\n');
    text.append("node.id=").append(identity.nodeId()).append('\n');
    text.append("directory.id=").append(identity.directoryId()).append('\n');
    if (identity.firstId() != null) {
      text.append("first.directory.id=").append(identity.firstId()).append('\n');
    }
    appendIds(text, "known.directory.ids", identity.known());
    appendIds(text, "replaced.directory.ids", identity.replaced());
    if (identity.clusterId() != null) {
      text.append("cluster.id=").append(identity.clusterId()).append('\n');
    }
    return CheckedText.encode(text.toString());
  }

  /** The directory of the quorum's log, inside the configured one. No partition has such a name. */
  public static Path ofQuorum(Path directory) {
    return directory.resolve("__metadata");
  }
}
