package io.millrace.connect.install;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.millrace.connect.ConnectFailure;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Packs and unpacks archives. It creates only regular files, so no link can lead out of the target.
 */
final class Archives {
  static final long BYTES_MAX = 4L << 30;
  private static final int FILES_MAX = 50_000;
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

  private final Path target;
  private final long bytesMax;
  private long bytes;
  private int files;

  private Archives(Path target, long bytesMax) {
    this.target = target.toAbsolutePath().normalize();
    this.bytesMax = bytesMax;
  }

  /**
   * Unpacks a zip, tar or tar.gz file, which it recognizes by its first bytes, into an empty
   * directory.
   */
  static void unpack(Path archive, Path target, long bytesMax) {
    Archives unpacker = new Archives(target, bytesMax);
    try (InputStream in = new BufferedInputStream(Files.newInputStream(archive))) {
      in.mark(512);
      byte[] start = in.readNBytes(512);
      in.reset();
      String magic = HexFormat.of().formatHex(start);
      if (TarArchiveInputStream.matches(start, start.length)) {
        unpacker.untar(in);
      } else if (magic.startsWith("1f8b")) {
        unpacker.untar(new GZIPInputStream(in, 1 << 16));
      } else if (magic.startsWith("504b")) {
        unpacker.unzip(archive);
      } else {
        throw new IOException("it is not a zip, tar or tar.gz file");
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new ConnectFailure(
          "cannot unpack " + archive + ": " + ConnectFailure.causeOf(e),
          "Nothing of it was installed. If the file is incomplete, download it again.");
    }
  }

  /** Windows writes names in its own code page, and other systems in UTF-8, often unmarked. */
  static ZipFile openZip(Path archive) throws IOException {
    try {
      return new ZipFile(archive.toFile());
    } catch (ZipException e) {
      return new ZipFile(archive.toFile(), Charset.forName("IBM437"));
    }
  }

  private void unzip(Path archive) throws IOException {
    try (ZipFile zip = openZip(archive)) {
      for (Iterator<? extends ZipEntry> entries = zip.stream().iterator(); entries.hasNext(); ) {
        ZipEntry entry = entries.next();
        try (CheckedInputStream content =
            new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
          if (write(entry.getName().replace('\\', '/'), content)
              && content.getChecksum().getValue() != entry.getCrc()) {
            throw new IOException(entry.getName() + " does not match its checksum");
          }
        }
      }
    }
  }

  private void untar(InputStream in) throws IOException {
    try (TarArchiveInputStream tar = new TarArchiveInputStream(in, UTF_8.name())) {
      for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
        if (entry.isSymbolicLink() || entry.isLink()) {
          throw new IOException(entry.getName() + " is a link, and only files are allowed");
        }
        if (!entry.isDirectory()) {
          write(entry.getName(), tar);
        }
      }
      in.transferTo(OutputStream.nullOutputStream()); // gzip's checksum is at the very end
    }
  }

  /**
   * Extracts one entry, and returns false if it is skipped. It skips directories and the ._ files
   * of macOS, which would be mistaken for jars.
   */
  private boolean write(String name, InputStream content) throws IOException {
    if (name.endsWith("/")) {
      return false;
    }
    Path file = resolve(name).normalize();
    if (!file.startsWith(target)) {
      throw new IOException(name + " would be written outside the plugin's directory");
    }
    if (file.getFileName().toString().startsWith("._")) {
      return false;
    }
    if (++files > FILES_MAX) {
      throw new IOException("it has more than " + FILES_MAX + " files");
    }
    Files.createDirectories(requireNonNull(file.getParent()));
    try (OutputStream out = Files.newOutputStream(file)) {
      byte[] buffer = new byte[1 << 16];
      for (int length; (length = content.read(buffer)) >= 0; ) {
        bytes += length;
        if (bytes > bytesMax) {
          throw new IOException("its content is larger than " + bytesMax + " bytes");
        }
        out.write(buffer, 0, length);
      }
    }
    return true;
  }

  /** Without a UTF-8 locale, Java cannot create a file with an accent in its name. */
  private Path resolve(String name) {
    try {
      return target.resolve(name);
    } catch (InvalidPathException e) {
      return target.resolve(
          NOT_ASCII
              .matcher(name)
              .replaceAll(found -> "_%04x".formatted(found.group().codePointAt(0))));
    }
  }

  /** Packs directories into a tar.gz file. The map's keys are their names in the archive. */
  static void pack(Map<String, Path> directories, Path archive) throws IOException {
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(
            new GZIPOutputStream(Files.newOutputStream(archive), 1 << 16), UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (Map.Entry<String, Path> directory : directories.entrySet()) {
        for (Path file : filesIn(directory.getValue())) {
          TarArchiveEntry entry =
              new TarArchiveEntry(
                  Path.of(directory.getKey())
                      .resolve(directory.getValue().relativize(file))
                      .toString());
          entry.setSize(Files.size(file));
          tar.putArchiveEntry(entry);
          Files.copy(file, tar);
          tar.closeArchiveEntry();
        }
      }
    }
  }

  static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
