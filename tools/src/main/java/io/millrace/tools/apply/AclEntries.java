package io.millrace.tools.apply;

import io.millrace.protocol.acl.Acl;
import io.millrace.protocol.acl.AclPermission;
import io.millrace.protocol.acl.Hosts;
import io.millrace.protocol.acl.PatternType;
import io.millrace.protocol.acl.Principal;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.acl.ResourcePattern;
import io.millrace.protocol.acl.ResourceType;
import io.millrace.tools.acls.OperationOptions;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads and writes the entries under {@code acls}. Each has one principal and one resource. */
final class AclEntries {
  private static final List<String> RESOURCES =
      Stream.of(ResourceType.values()).map(AclEntries::field).toList();
  private static final List<String> FIELDS =
      Stream.concat(
              Stream.of("user", "userGroup", "principal", "allow", "deny", "prefixed", "host"),
              RESOURCES.stream())
          .toList();

  private AclEntries() {}

  static void read(YamlValue entry, Map<Acl, Integer> lines) {
    entry.allowOnly(FIELDS);
    Principal principal = principal(entry);
    ResourcePattern pattern = pattern(entry);
    String host = entry.has("host") ? entry.get("host").text() : Hosts.EVERY_HOST;
    if (entry.get("allow").items().isEmpty() && entry.get("deny").items().isEmpty()) {
      throw entry.error("an ACL needs operations, such as allow: [Read, Write]");
    }
    for (AclPermission permission : AclPermission.values()) {
      for (YamlValue operation : entry.get(field(permission)).items()) {
        Acl acl =
            new Acl(pattern, principal, host, OperationOptions.named(operation.text()), permission);
        lines.putIfAbsent(acl.validate(), entry.line());
      }
    }
  }

  private static Principal principal(YamlValue entry) {
    if (Stream.of("user", "userGroup", "principal").filter(entry::has).count() != 1) {
      throw entry.error("an ACL needs exactly one of user, userGroup, principal");
    }
    if (entry.has("userGroup")) {
      return Principal.parse("Group:" + entry.get("userGroup").text().replaceFirst("^Group:", ""));
    }
    return Principal.parse(
        entry.has("user")
            ? "User:" + entry.get("user").text().replaceFirst("^User:", "")
            : entry.get("principal").text());
  }

  private static ResourcePattern pattern(YamlValue entry) {
    List<ResourceType> types =
        Stream.of(ResourceType.values()).filter(type -> entry.has(field(type))).toList();
    if (types.size() != 1) {
      throw entry.error("an ACL needs exactly one of " + String.join(", ", RESOURCES));
    }
    ResourceType type = types.get(0);
    String name = entry.get(field(type)).text();
    return new ResourcePattern(
        type,
        entry.has("prefixed") && entry.get("prefixed").bool()
            ? PatternType.PREFIXED
            : PatternType.LITERAL,
        type == ResourceType.CLUSTER && name.equalsIgnoreCase("true")
            ? Resource.CLUSTER.name()
            : name);
  }

  /** ACLs that differ only in their operation share an entry. */
  static List<Map<String, Object>> write(Collection<Acl> acls) {
    Map<Acl, Set<String>> operations =
        new TreeMap<>(
            Comparator.comparing(Acl::principal)
                .thenComparing(Acl::pattern)
                .thenComparing(Acl::host)
                .thenComparing(Acl::permission));
    acls.forEach(
        acl ->
            operations.computeIfAbsent(acl, first -> new TreeSet<>()).add(acl.operation().title()));
    return operations.entrySet().stream().map(one -> entry(one.getKey(), one.getValue())).toList();
  }

  private static Map<String, Object> entry(Acl acl, Set<String> operations) {
    Map<String, Object> entry = new LinkedHashMap<>();
    Principal principal = acl.principal();
    if (principal.type().equals(Principal.USER_TYPE) && !principal.name().startsWith("User:")) {
      entry.put("user", principal.name());
    } else {
      entry.put("principal", principal.toString());
    }
    ResourcePattern pattern = acl.pattern();
    entry.put(
        field(pattern.type()), pattern.equals(Resource.CLUSTER.literal()) ? true : pattern.name());
    if (pattern.patternType() == PatternType.PREFIXED) {
      entry.put("prefixed", true);
    }
    if (!acl.host().equals(Hosts.EVERY_HOST)) {
      entry.put("host", acl.host());
    }
    entry.put(field(acl.permission()), operations);
    return entry;
  }

  private static String field(AclPermission permission) {
    return permission.name().toLowerCase(Locale.ROOT);
  }

  private static String field(ResourceType type) {
    return switch (type) {
      case TOPIC -> "topic";
      case GROUP -> "group";
      case CLUSTER -> "cluster";
      case TRANSACTIONAL_ID -> "transactionalId";
      case DELEGATION_TOKEN -> "delegationToken";
      case USER -> "tokenOwner";
    };
  }
}
