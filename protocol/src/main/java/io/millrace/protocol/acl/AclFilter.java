package io.millrace.protocol.acl;

import org.jspecify.annotations.Nullable;

/**
 * Selects ACLs to list or delete. A null component selects any value. The others must be equal, so
 * {@code User:*} selects only the rules for everyone.
 *
 * @param patternType {@link PatternType#MATCH} selects all patterns that apply to the name
 * @param principal like {@code User:alice}
 */
public record AclFilter(
    @Nullable ResourceType type,
    @Nullable PatternType patternType,
    @Nullable String name,
    @Nullable String principal,
    @Nullable String host,
    @Nullable AclOperation operation,
    @Nullable AclPermission permission) {
  public static final AclFilter ALL = new AclFilter(null, null, null, null, null, null, null);

  /** Selects exactly this ACL. */
  public static AclFilter of(Acl acl) {
    return new AclFilter(
        acl.pattern().type(),
        acl.pattern().patternType(),
        acl.pattern().name(),
        acl.principal().toString(),
        acl.host(),
        acl.operation(),
        acl.permission());
  }

  /** Selects the ACLs that name this principal. */
  public static AclFilter of(Principal principal) {
    return new AclFilter(null, null, null, principal.toString(), null, null, null);
  }

  /** Selects the ACLs that apply to a resource: by its name, by a prefix or by {@code *}. */
  public static AclFilter applyingTo(Resource resource) {
    return new AclFilter(
        resource.type(), PatternType.MATCH, resource.name(), null, null, null, null);
  }

  public boolean matches(Acl acl) {
    return matches(acl.pattern())
        && selects(host, acl.host())
        && selects(operation, acl.operation())
        && selects(permission, acl.permission())
        && selects(principal, acl.principal().toString());
  }

  private boolean matches(ResourcePattern pattern) {
    return selects(type, pattern.type())
        && (patternType == PatternType.MATCH
            ? name == null || pattern.matches(name)
            : selects(patternType, pattern.patternType()) && selects(name, pattern.name()));
  }

  private static <T> boolean selects(@Nullable T wanted, T actual) {
    return wanted == null || wanted.equals(actual);
  }
}
