package io.millrace.bench.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The HTTP listener of a cluster's first node. */
public record WebConsole(URI address) {
  public static WebConsole of(Cluster cluster) throws IOException {
    Path log = cluster.directory().resolve("node-1.log");
    Matcher url = Pattern.compile("http://127\\.0\\.0\\.1:\\d+").matcher(Files.readString(log));
    if (!url.find()) {
      throw new IOException(log + " names no web console");
    }
    return new WebConsole(URI.create(url.group()));
  }

  /** Reads a whole response. An error status is an exception. */
  public void get(String path) throws IOException {
    try (InputStream body = address.resolve(path).toURL().openStream()) {
      body.transferTo(OutputStream.nullOutputStream());
    }
  }
}
