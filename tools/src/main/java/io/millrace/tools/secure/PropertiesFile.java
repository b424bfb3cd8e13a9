package io.millrace.tools.secure;

import java.io.IOException;
import java.io.StringReader;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Changes some keys of a properties file, and keeps its other lines as they are. */
final class PropertiesFile {
  private PropertiesFile() {}

  /**
   * Sets keys. New keys are added at the end.
   *
   * @param changes an empty value removes its key
   */
  static String edit(String text, Map<String, String> changes) throws IOException {
    Map<String, String> missing = new LinkedHashMap<>(changes);
    StringBuilder result = new StringBuilder();
    for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
      String entry = nextEntry(lines);
      Properties parsed = new Properties();
      parsed.load(new StringReader(entry));
      String key = parsed.stringPropertyNames().stream().findAny().orElse("");
      result.append(changes.containsKey(key) ? line(key, missing.remove(key)) : entry);
    }
    missing.forEach((key, value) -> result.append(line(key, value)));
    return result.toString();
  }

  /** An entry continues after an odd number of backslashes. A comment never does. */
  private static String nextEntry(Iterator<String> lines) {
    String line = lines.next();
    boolean isComment = line.matches("\\s*[#!].*");
    StringBuilder entry = new StringBuilder(line).append('\n');
    while (!isComment && line.replace("\\\\", "").endsWith("\\")) {
      line = lines.hasNext() ? lines.next() : "";
      entry.append(line).append('\n');
    }
    return entry.toString();
  }

  private static String line(String key, @Nullable String value) {
    return value == null || value.isEmpty()
        ? ""
        : key + "=" + value.replace("\\", "\\\\").replace("\n", "\\n") + "\n";
  }
}
