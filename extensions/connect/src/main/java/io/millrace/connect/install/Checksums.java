package io.millrace.connect.install;

import io.millrace.connect.ConnectFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** The file SHA256SUMS of an installed directory, in the format of sha256sum. */
public final class Checksums {
  private static final String FILE = "SHA256SUMS";

  private Checksums() {}

  static String of(Path file, String algorithm) throws IOException {
    try (DigestInputStream in =
        new DigestInputStream(Files.newInputStream(file), MessageDigest.getInstance(algorithm))) {
      in.transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(in.getMessageDigest().digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  static void record(Path directory) throws IOException {
    Files.write(directory.resolve(FILE), compute(directory));
  }

  /** Whether a directory was installed with the same files as another, and still has them. */
  static boolean isSame(Path installed, Path other) throws IOException {
    return Files.exists(installed.resolve(FILE))
        && Files.mismatch(installed.resolve(FILE), other.resolve(FILE)) < 0
        && compute(installed).containsAll(Files.readAllLines(other.resolve(FILE)));
  }

  private static List<String> compute(Path directory) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path file : Archives.filesIn(directory)) {
      if (!file.equals(directory.resolve(FILE))) {
        lines.add(of(file, "SHA-256") + "  " + directory.relativize(file));
      }
    }
    return lines;
  }

  /** Fails if a recorded file is missing or has changed. Users may add files, such as a driver. */
  public static void verify(Path directory) throws IOException {
    if (!Files.exists(directory.resolve(FILE))) {
      return;
    }
    Set<String> actual = new HashSet<>(compute(directory));
    for (String line : Files.readAllLines(directory.resolve(FILE))) {
      if (!actual.contains(line)) {
        throw new ConnectFailure(
            line.substring(line.indexOf(' ') + 1).strip()
                + " in "
                + directory
                + " is missing or does not match its checksum",
            "Delete that directory, and install it again with 'millrace connect install'.");
      }
    }
  }
}
