package io.millrace.console.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/** A resource of the class path. Browsers revalidate it, so that an upgrade shows at once. */
record StaticFile(String resource) implements Handler {
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "json", "application/json",
          "yaml", "application/yaml",
          "svg", "image/svg+xml");

  @Override
  public Response handle(Request request) throws IOException {
    byte[] content;
    try (InputStream in = StaticFile.class.getClassLoader().getResourceAsStream(resource)) {
      content = Objects.requireNonNull(in, resource).readAllBytes();
    }
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    String tag = "\"" + Long.toHexString(checksum.getValue()) + "\"";
    String type =
        TYPES.getOrDefault(
            resource.substring(resource.lastIndexOf('.') + 1), "application/octet-stream");
    Response response =
        tag.equals(request.header("If-None-Match"))
            ? Response.empty(304)
            : Response.bytes(200, type, content);
    return response.withHeader("ETag", tag).withHeader("Cache-Control", "no-cache");
  }
}
