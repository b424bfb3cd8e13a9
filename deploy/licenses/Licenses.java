import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** {@code Licenses.java LIB PACKAGE} writes the directory {@code licenses} of a package. */
final class Licenses {
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i).*(licen[cs]e|notice|copying)[^/]*(?<!\\.class)");

  private static final String INTRODUCTION =
      """
      # Bundled libraries

      Millrace's packages contain these libraries unchanged. `texts` has the standard licences.
      The other directories have the licences and notices that came in each jar.

      | library | version | licence |
      |---|---|---|
      """;

  public static void main(String[] arguments) throws IOException {
    Path licenses = Files.createDirectories(Path.of(arguments[1], "licenses"));
    try (var jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
      for (Path jar : jars) {
        String name = jar.getFileName().toString().replaceFirst("\\.jar$", "");
        if (!name.startsWith("millrace-")) {
          extract(jar, licenses.resolve(name));
        }
      }
    }
    Path sbom = Path.of(arguments[1], "sbom.cdx.json");
    if (Files.exists(sbom)) {
      list(new ObjectMapper().readTree(sbom.toFile()), licenses);
    }
  }

  private static void extract(Path jar, Path directory) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (LEGAL_FILE.matcher(entry.getName()).matches()) {
          String name = entry.getName().replaceFirst("^META-INF/", "").replace('/', '-');
          write(directory.resolve(name), zip.getInputStream(entry).readAllBytes());
        }
      }
    }
  }

  private static void list(JsonNode sbom, Path licenses) throws IOException {
    List<String> rows = new ArrayList<>();
    for (JsonNode library : sbom.path("components")) {
      String name = library.path("group").asText() + ":" + library.path("name").asText();
      List<String> links = new ArrayList<>();
      for (JsonNode choice : library.path("licenses")) {
        links.add(
            choice.has("license")
                ? link(choice.get("license"), licenses)
                : choice.path("expression").asText());
      }
      if (links.isEmpty()) {
        throw new IOException(name + " declares no licence, so it cannot be bundled");
      }
      if (!name.startsWith("io.millrace:")) {
        String version = library.path("version").asText();
        rows.add("| " + name + " | " + version + " | " + String.join(", ", links) + " |\n");
      }
    }
    Collections.sort(rows);
    Files.writeString(licenses.resolve("README.md"), INTRODUCTION + String.join("", rows));
  }

  /** Saves the text of a licence if the SBOM has it, and returns a link in Markdown. */
  private static String link(JsonNode license, Path licenses) throws IOException {
    String name = license.path(license.has("id") ? "id" : "name").asText();
    String target = license.path("url").asText();
    if (license.has("id") && license.has("text")) {
      target = "texts/" + name + ".txt";
      String text = license.at("/text/content").asText();
      write(licenses.resolve(target), Base64.getDecoder().decode(text));
    }
    return target.isEmpty() ? name : "[" + name + "](" + target + ")";
  }

  private static void write(Path file, byte[] content) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, content);
  }
}
