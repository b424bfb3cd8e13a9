package io.millrace.connect.hosted;

import io.millrace.connect.ConnectFailure;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** A file beside a followed one, which a rotation may have left there. */
record RotatedFile(Path path, long modified, long size) implements FileOffset.Content {
  private static final Pattern COMPRESSED = Pattern.compile("\\.(gz|bz2|xz|zst|lz4|zip|Z)$");
  private static final Pattern COUNTER =
      Pattern.compile("(?i)\\d+|(mon|tues|wednes|thurs|fri|satur|sun)day");
  private static final Pattern GENERATION = Pattern.compile("\\.(\\d{1,4})$");

  /** The files whose names begin like that of the followed one, from the oldest to the newest. */
  static List<RotatedFile> beside(Path followed) throws IOException {
    try (Stream<Path> files =
        Files.list(Objects.requireNonNull(followed.toAbsolutePath().getParent()))) {
      return files
          .filter(
              file -> name(file).startsWith(stem(followed)) && !name(file).equals(name(followed)))
          .filter(Files::isRegularFile)
          .map(RotatedFile::of)
          .filter(file -> !file.isBeingCompressed())
          .sorted(
              Comparator.comparingLong(RotatedFile::modified)
                  .thenComparingInt(file -> -file.generation())
                  .thenComparing(RotatedFile::path))
          .toList();
    }
  }

  private static RotatedFile of(Path path) {
    return new RotatedFile(path, path.toFile().lastModified(), path.toFile().length());
  }

  /**
   * True for app.log.1 and app-2026-01-02.log, but app-errors.log and app-2.log may be other logs.
   */
  boolean isNamedAfter(Path followed) {
    String extension = name(followed).substring(stem(followed).length());
    return plainName().matches(Pattern.quote(name(followed)) + "[._-]\\d[\\dT:._-]*")
        || plainName()
            .matches(
                Pattern.quote(stem(followed))
                    + "[._-]\\d{4}-?\\d\\d-?\\d\\d[\\dT:._-]*"
                    + Pattern.quote(extension));
  }

  /** Whether the two names differ only in numbers, weekdays and compression. */
  boolean isNamedLike(RotatedFile other) {
    return COUNTER
        .matcher(plainName())
        .replaceAll("0")
        .equals(COUNTER.matcher(other.plainName()).replaceAll("0"));
  }

  boolean isReadable() {
    return Files.isReadable(path) && (!isCompressed() || name(path).endsWith(".gz"));
  }

  @Override
  public byte[] read(long from, int length) throws IOException {
    try (InputStream raw = Files.newInputStream(path);
        InputStream in = isCompressed() ? new GZIPInputStream(raw) : raw) {
      in.skipNBytes(from);
      return in.readNBytes(length);
    } catch (EOFException | ZipException e) {
      return new byte[0]; // if the file is needed, opening it reports the damage
    }
  }

  /**
   * A compressed file is unpacked into a temporary one, which lasts until the channel is closed.
   */
  FileChannel open() throws IOException {
    if (!isReadable()) {
      throw unreadable("no permission, or a compression other than gzip");
    }
    FileChannel channel = isCompressed() ? unpack() : FileChannel.open(path);
    if (!equals(of(path))) {
      channel.close();
      throw new NoSuchFileException(path.toString(), null, "it was rotated again");
    }
    return channel;
  }

  private FileChannel unpack() throws IOException {
    FileChannel copy =
        FileChannel.open(
            Files.createTempFile("millrace-rotated", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    try (InputStream raw = Files.newInputStream(path);
        InputStream in = new GZIPInputStream(raw)) {
      in.transferTo(Channels.newOutputStream(copy));
      return copy;
    } catch (IOException e) {
      copy.close();
      throw unreadable(ConnectFailure.causeOf(e));
    }
  }

  private IOException unreadable(String reason) {
    return new FileSystemException(
        path
            + " must be read next, but cannot be ("
            + reason
            + "). Unpack it or make it readable, or move it away to skip its lines");
  }

  private boolean isCompressed() {
    return COMPRESSED.matcher(name(path)).find();
  }

  private boolean isBeingCompressed() {
    return isCompressed() && Files.exists(path.resolveSibling(plainName()));
  }

  private int generation() {
    Matcher number = GENERATION.matcher(plainName());
    return number.find() ? Integer.parseInt(number.group(1)) : 0;
  }

  private String plainName() {
    return COMPRESSED.matcher(name(path)).replaceFirst("");
  }

  private static String stem(Path file) {
    return name(file).replaceFirst("(?<=.)\\.[^.]*$", "");
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
