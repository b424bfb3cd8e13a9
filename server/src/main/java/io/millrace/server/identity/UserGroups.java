package io.millrace.server.identity;

import io.millrace.api.Internal;
import io.millrace.protocol.acl.Principal;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The groups to which a login says that its user belongs. ACLs name them as {@code Group:NAME}. Two
 * logins of one user can have different groups. Immutable.
 */
@Internal
public final class UserGroups {
  public static final int MAX_GROUPS = 1_000;
  public static final int MAX_NAME_LENGTH = 1_000;
  public static final UserGroups NONE = new UserGroups(List.of());

  private final List<String> names;
  private final Set<Principal> principals;
  private final int hash; // identities are keys of maps on the path of requests

  private UserGroups(List<String> names) {
    this.names = names;
    this.principals = Set.copyOf(names.stream().map(Principal::group).toList());
    this.hash = names.hashCode();
  }

  /**
   * Returns the groups with these names.
   *
   * @throws IllegalArgumentException if there are too many, or one cannot be a group's name
   */
  public static UserGroups of(Collection<String> names) {
    List<String> sorted = names.stream().distinct().sorted().toList();
    if (sorted.size() > MAX_GROUPS) {
      throw new IllegalArgumentException(
          "there are " + sorted.size() + " groups, and the limit is " + MAX_GROUPS);
    }
    for (String name : sorted) {
      String problem = problemOf(name);
      if (problem != null) {
        throw new IllegalArgumentException(problem);
      }
    }
    return sorted.isEmpty() ? NONE : new UserGroups(sorted);
  }

  /** Why no login can have a group with this name; null if one can. */
  public static @Nullable String problemOf(String name) {
    if (name.isBlank()) {
      return "a group's name is empty";
    }
    if (name.equals("*")) {
      return "* is not the name of a group";
    }
    return name.length() > MAX_NAME_LENGTH
        ? "a group's name has " + name.length() + " characters, and the limit is " + MAX_NAME_LENGTH
        : null;
  }

  /** The names, sorted and without {@code Group:}. */
  public List<String> names() {
    return names;
  }

  public Set<Principal> principals() {
    return principals;
  }

  public boolean isEmpty() {
    return names.isEmpty();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof UserGroups that && hash == that.hash && names.equals(that.names);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    return names.toString();
  }
}
