package io.millrace.protocol.acl;

import io.millrace.api.Internal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes ACLs that apply to no client. Brokers accept them, as Kafka's do, because links and
 * tools copy them from clusters whose plugins know other principals or host names. Pure.
 */
@Internal
public final class UnmatchedAcls {
  private static final int MAX_GROUP_LENGTH = 1_000;

  private UnmatchedAcls() {}

  /** Why no login can have a group with this name; null if one can. */
  public static @Nullable String problemOfGroup(String name) {
    if (name.isBlank()) {
      return "a group's name is empty";
    }
    if (name.equals("*")) {
      return "* is not the name of a group";
    }
    return name.length() > MAX_GROUP_LENGTH
        ? "a group's name has "
            + name.length()
            + " characters, and the limit is "
            + MAX_GROUP_LENGTH
        : null;
  }

  /**
   * Why the ACL matches no client; null if it can match one.
   *
   * @param usesGroups whether the cluster reads groups from tokens
   */
  public static @Nullable String reason(Acl acl, boolean usesGroups) {
    String reason = reason(acl.principal(), usesGroups);
    return reason != null || Hosts.isValid(acl.host()) ? reason : "the host is not an IP address";
  }

  private static @Nullable String reason(Principal principal, boolean usesGroups) {
    if (principal.isGroup()) {
      return usesGroups
          ? problemOfGroup(principal.name())
          : "logins have no groups without sasl.oauthbearer.groups.claim.name";
    }
    if (!principal.type().equals(Principal.USER_TYPE)) {
      return "the type of a principal must be exactly User or Group";
    }
    // Commands and the console put User: before a name whose type they do not know.
    String name = principal.name().toLowerCase(Locale.ROOT);
    if (name.startsWith("user:")) {
      return "the prefix must be exactly User:, and only a user with this very name would match";
    }
    if (name.startsWith("group:")) {
      return "it names a user, not a group. The principal of a group is Group:NAME";
    }
    return null;
  }

  /** One line about the first of these ACLs that matches no client. */
  public static Optional<String> warning(List<Acl> acls, boolean usesGroups) {
    return acls.stream()
        .filter(acl -> reason(acl, usesGroups) != null)
        .findFirst()
        .map(acl -> "'" + acl + "' has no effect, because " + reason(acl, usesGroups))
        .map(line -> line.replaceAll("\\p{Cc}", "?"));
  }
}
