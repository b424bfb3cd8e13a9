package io.millrace.protocol.acl;

/**
 * The name of a client in ACLs and logs, written like {@code User:alice}. Both parts are
 * case-sensitive.
 *
 * @param type {@code User} for every client that logs in, {@code Group} for a group of users
 * @param name a SASL user, or a certificate's subject after the mapping rules were applied
 */
public record Principal(String type, String name) implements Comparable<Principal> {
  public static final String USER_TYPE = "User";
  public static final String GROUP_TYPE = "Group";

  /** A client that did not authenticate. */
  public static final Principal ANONYMOUS = user("ANONYMOUS");

  /** Stands for every principal in an ACL. */
  public static final Principal EVERYONE = user("*");

  public static Principal user(String name) {
    return new Principal(USER_TYPE, name);
  }

  /** A group of users, as an OAuth token names it. */
  public static Principal group(String name) {
    return new Principal(GROUP_TYPE, name);
  }

  public boolean isGroup() {
    return type.equals(GROUP_TYPE);
  }

  /**
   * Reads {@code TYPE:NAME}. The name may contain further colons.
   *
   * @throws IllegalArgumentException if the type or the name is missing
   */
  public static Principal parse(String text) {
    int colon = text.indexOf(':');
    if (colon <= 0 || colon == text.length() - 1) {
      throw new IllegalArgumentException(
          "principal '" + text + "' must have the form TYPE:NAME, such as User:alice");
    }
    return new Principal(text.substring(0, colon), text.substring(colon + 1));
  }

  @Override
  public int compareTo(Principal other) {
    int order = name.compareTo(other.name);
    return order != 0 ? order : type.compareTo(other.type);
  }

  @Override
  public String toString() {
    return type + ":" + name;
  }
}
