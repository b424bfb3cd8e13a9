package io.millrace.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Real files whose changes a test can observe and fail, one change at a time. The public methods
 * stand in for those of {@link FileChannel} and {@link Files}; see {@link RedirectingLoader}.
 */
public final class FailingFiles {

  enum Change {
    WRITE,
    FLUSH,
    RENAME,
    TRUNCATE,
    DELETE
  }

  /** Called before each change. If it throws, a write stores half of its bytes, and fails. */
  interface Observer {
    void before(Change change, Path path) throws IOException;
  }

  /** The contents of files by their relative paths. The path of a directory ends with a slash. */
  record Image(Map<String, ByteBuffer> files) {

    void writeTo(Path root) throws IOException {
      for (var file : files.entrySet()) {
        if (file.getKey().endsWith("/")) {
          Files.createDirectories(root.resolve(file.getKey()));
        } else {
          Files.write(root.resolve(file.getKey()), file.getValue().array());
        }
      }
    }
  }

  /** What has been flushed of a file or directory, whatever its name is now. */
  private static final class Inode {
    final boolean isDirectory;

    /** Stays open, so that no later file gets the same key. */
    final FileChannel pin;

    ByteBuffer bytes = ByteBuffer.allocate(0);
    Map<String, Inode> names = Map.of();

    Inode(Path path) throws IOException {
      isDirectory = Files.isDirectory(path);
      pin = FileChannel.open(path);
    }

    ByteBuffer read() throws IOException {
      ByteBuffer all = ByteBuffer.allocate((int) pin.size());
      pin.read(all, 0);
      return all.clear();
    }
  }

  private record Opened(Path path, Inode inode) {}

  private static final Map<Object, Inode> INODES = new HashMap<>();
  private static final Map<FileChannel, Opened> CHANNELS = new HashMap<>();
  private static Observer observer = (change, path) -> {};

  private FailingFiles() {}

  /** Forgets all files, none of which may be in use. */
  static synchronized void reset() throws IOException {
    for (Inode inode : INODES.values()) {
      inode.pin.close();
    }
    INODES.clear();
    CHANNELS.clear();
    observer = (change, path) -> {};
  }

  static synchronized void observe(Observer next) {
    observer = next;
  }

  /** What a kill would leave, and what a power cut would leave with or without the newest names. */
  static synchronized List<Image> imagesOf(Path root) throws IOException {
    return List.of(image(root, false, false), image(root, false, true), image(root, true, true));
  }

  private static Image image(Path root, boolean losesNames, boolean losesBytes) throws IOException {
    Map<String, ByteBuffer> files = new TreeMap<>();
    Deque<Opened> left = new ArrayDeque<>(List.of(new Opened(root, inode(root))));
    for (Opened next = left.poll(); next != null; next = left.poll()) {
      Path path = next.path;
      String name = "./" + root.relativize(path);
      if (next.inode.isDirectory) {
        files.put(path.equals(root) ? name : name + "/", ByteBuffer.allocate(0));
        (losesNames ? next.inode.names : list(path))
            .forEach((child, inode) -> left.add(new Opened(path.resolve(child), inode)));
      } else if (!name.endsWith(".tmp") && !name.endsWith(".lock")) {
        files.put(name, losesBytes ? next.inode.bytes : next.inode.read());
      } else {
        files.put(name, ByteBuffer.allocate(0)); // nothing reads these, so one version is enough
      }
    }
    return new Image(files);
  }

  private static Map<String, Inode> list(Path directory) throws IOException {
    Map<String, Inode> names = new TreeMap<>();
    try (var entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        names.put(entry.getFileName().toString(), inode(entry));
      }
    }
    return names;
  }

  private static Inode inode(Path path) throws IOException {
    Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    Inode inode = INODES.get(key);
    if (inode == null) {
      inode = new Inode(path);
      INODES.put(key, inode);
    }
    return inode;
  }

  private static Opened opened(FileChannel channel) {
    return Objects.requireNonNull(CHANNELS.get(channel), "this way to open a file is not covered");
  }

  public static synchronized FileChannel open(Path path, OpenOption... options) throws IOException {
    FileChannel channel = FileChannel.open(path, options);
    CHANNELS.put(channel, new Opened(path, inode(path)));
    return channel;
  }

  public static synchronized int write(FileChannel channel, ByteBuffer bytes) throws IOException {
    int count = write(channel, bytes, channel.position());
    channel.position(channel.position() + count);
    return count;
  }

  public static synchronized int write(FileChannel channel, ByteBuffer bytes, long position)
      throws IOException {
    try {
      observer.before(Change.WRITE, opened(channel).path);
    } catch (IOException e) {
      channel.write(bytes.slice(bytes.position(), bytes.remaining() / 2), position);
      throw e;
    }
    return channel.write(bytes, position);
  }

  public static synchronized void force(FileChannel channel, boolean metadata) throws IOException {
    Opened file = opened(channel);
    observer.before(Change.FLUSH, file.path);
    if (file.inode.isDirectory) {
      file.inode.names = list(file.path);
    } else {
      file.inode.bytes = file.inode.read();
    }
  }

  public static synchronized FileChannel truncate(FileChannel channel, long size)
      throws IOException {
    observer.before(Change.TRUNCATE, opened(channel).path);
    return channel.truncate(size);
  }

  public static synchronized Path move(Path from, Path to, CopyOption... options)
      throws IOException {
    observer.before(Change.RENAME, from);
    return Files.move(from, to, options);
  }

  public static synchronized void delete(Path path) throws IOException {
    observer.before(Change.DELETE, path);
    Files.delete(path);
  }

  public static synchronized boolean deleteIfExists(Path path) throws IOException {
    return Files.deleteIfExists(path); // under the lock, so that no image sees a file vanish
  }
}
