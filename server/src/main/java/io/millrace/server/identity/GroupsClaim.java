package io.millrace.server.identity;

import io.millrace.api.Internal;
import io.millrace.protocol.sasl.LoginFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Reads a user's groups from the verified claims of a token. A claim that cannot be read completely
 * refuses the login, because a lost group is a lost denial. Pure.
 *
 * @param name empty if logins have no groups. A dot separates nested claims, or belongs to a
 *     claim's own name, as in a URL
 */
@Internal
public record GroupsClaim(String name) {
  public static final GroupsClaim OFF = new GroupsClaim("");

  public boolean isOn() {
    return !name.isEmpty();
  }

  /**
   * Returns the groups, which are none if the claim is missing.
   *
   * @param claims as from {@code JWTClaimsSet.getClaims()}
   * @throws LoginFailure with the reason for the audit log
   */
  public UserGroups groupsIn(Map<String, ?> claims) {
    if (!isOn()) {
      return UserGroups.NONE;
    }
    if (isCutOff(claims)) {
      throw refused(
          "is cut off: the issuer left groups out, probably because the user has too many."
              + " Let the issuer send only the groups that ACLs name");
    }
    List<Object> found = new ArrayList<>();
    collect(claims, name, found);
    if (found.size() > 1) {
      throw refused("is ambiguous: the token has " + found.size() + " claims with this path");
    }
    try {
      return found.isEmpty() ? UserGroups.NONE : UserGroups.of(namesIn(found.get(0)));
    } catch (IllegalArgumentException e) {
      throw refused("is malformed: " + e.getMessage());
    }
  }

  /**
   * Whether the claim is present, even if empty. {@link #groupsIn} must have accepted the claims.
   */
  public boolean isIn(Map<String, ?> claims) {
    List<Object> found = new ArrayList<>();
    collect(claims, name, found);
    return !found.isEmpty();
  }

  /**
   * Whether the issuer has left the groups out, and sent a reference to them (OpenID Connect Core,
   * 5.6.2) or Entra ID's {@code hasgroups} instead.
   */
  private boolean isCutOff(Map<String, ?> claims) {
    if (claims.get("_claim_names") instanceof Map<?, ?> elsewhere
        && elsewhere.keySet().stream().anyMatch(key -> (name + ".").startsWith(key + "."))) {
      return true;
    }
    return name.equals("groups") && "true".equals(String.valueOf(claims.get("hasgroups")));
  }

  private void collect(Map<?, ?> object, String path, List<Object> found) {
    Object whole = object.get(path);
    if (whole != null) {
      found.add(whole);
    }
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      Object outer = object.get(path.substring(0, dot));
      if (outer instanceof Map<?, ?> nested) {
        collect(nested, path.substring(dot + 1), found);
      } else if (outer != null && whole == null) {
        throw refused("is malformed: " + path.substring(0, dot) + " is not an object");
      }
    }
  }

  private static List<String> namesIn(Object value) {
    if (value instanceof String text) {
      if (text.contains(",") && text.contains("=")) {
        throw new IllegalArgumentException(
            "its commas may separate groups or the parts of an LDAP name. Send an array");
      }
      return text.isBlank()
          ? List.of()
          : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }
    if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
      return list.stream().map(String.class::cast).toList();
    }
    throw new IllegalArgumentException("it is neither an array of strings nor a string");
  }

  private LoginFailure refused(String problem) {
    return LoginFailure.refused("the groups claim " + name + " " + problem);
  }
}
