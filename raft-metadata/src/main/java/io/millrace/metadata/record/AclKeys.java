package io.millrace.metadata.record;

import io.millrace.protocol.acl.Acl;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.AclPermission;
import io.millrace.protocol.acl.PatternType;
import io.millrace.protocol.acl.Principal;
import io.millrace.protocol.acl.ResourcePattern;
import io.millrace.protocol.acl.ResourceType;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The key of an ACL contains all of it: {@code
 * /acls/topic/literal/orders/User:alice/10.0.0.7/write/allow}. So it cannot be stored twice.
 */
final class AclKeys {
  private static final String PREFIX = "/acls/";
  private static final int PARTS = 7;

  private AclKeys() {}

  static String text(Acl acl) {
    return PREFIX
        + String.join(
            "/",
            word(acl.pattern().type()),
            word(acl.pattern().patternType()),
            encode(acl.pattern().name()),
            encode(acl.principal().toString()),
            encode(acl.host()),
            word(acl.operation()),
            word(acl.permission()));
  }

  /**
   * @throws IllegalArgumentException if this version cannot read it; to skip a rule that denies
   *     would be unsafe
   */
  static Acl parse(String text) {
    String[] parts = text.substring(PREFIX.length()).split("/", -1);
    if (parts.length != PARTS) {
      throw new IllegalArgumentException(parts.length + " parts, expected " + PARTS);
    }
    return new Acl(
        new ResourcePattern(
            constant(ResourceType.class, parts[0]),
            constant(PatternType.class, parts[1]),
            decode(parts[2])),
        Principal.parse(decode(parts[3])),
        decode(parts[4]),
        constant(AclOperation.class, parts[5]),
        constant(AclPermission.class, parts[6]));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static <E extends Enum<E>> E constant(Class<E> type, String word) {
    return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
  }

  private static String encode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("%3A", ":");
  }

  private static String decode(String part) {
    return URLDecoder.decode(part, StandardCharsets.UTF_8);
  }
}
