package io.millrace.metadata.image;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The key of a node's certificate that no node accepts.
 *
 * @param hash the SHA-256 hash of the public key, in hexadecimal
 */
public record RevokedKey(int nodeId, String hash) {
  /** The default of all brokers that lists them. */
  public static final String CONFIG = "security.revoked.keys";

  private static final Pattern FORM = Pattern.compile("(\\d{1,10}):([0-9a-f]{64})");

  public static Set<RevokedKey> in(MetadataImage image) {
    return parse(image.configs().get(ConfigResource.BROKER_DEFAULT, CONFIG));
  }

  /**
   * Reads a value of {@link #CONFIG}.
   *
   * @throws IllegalArgumentException if an item is malformed
   */
  public static Set<RevokedKey> parse(@Nullable String list) {
    Set<RevokedKey> keys = new HashSet<>();
    if (list != null && !list.isBlank()) {
      for (String item : list.split(",", -1)) {
        Matcher parts = FORM.matcher(item.trim());
        if (!parts.matches() || Long.parseLong(parts.group(1)) > Integer.MAX_VALUE) {
          throw new IllegalArgumentException(
              "'" + item + "' is not a node id, a colon and 64 lowercase hexadecimal digits");
        }
        keys.add(new RevokedKey(Integer.parseInt(parts.group(1)), parts.group(2)));
      }
    }
    return keys;
  }

  /** A value of {@link #CONFIG}. */
  public static String format(Collection<RevokedKey> keys) {
    return keys.stream()
        .map(key -> key.nodeId + ":" + key.hash)
        .sorted()
        .collect(Collectors.joining(","));
  }
}
