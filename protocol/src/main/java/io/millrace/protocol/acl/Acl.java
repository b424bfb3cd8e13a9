package io.millrace.protocol.acl;

import java.net.InetAddress;

/**
 * One rule of access control. Kafka calls it an ACL binding.
 *
 * @param principal whom it applies to; {@link Principal#EVERYONE} for all
 * @param host where the client connects from; see {@link Hosts}
 */
public record Acl(
    ResourcePattern pattern,
    Principal principal,
    String host,
    AclOperation operation,
    AclPermission permission) {
  private static final int MAX_NAME_LENGTH = 1_000;
  private static final int MAX_HOST_LENGTH = 255;

  /** Allows an operation from every host. */
  public static Acl allow(Principal principal, AclOperation operation, ResourcePattern pattern) {
    return new Acl(pattern, principal, Hosts.EVERY_HOST, operation, AclPermission.ALLOW);
  }

  /** Denies an operation from every host. */
  public static Acl deny(Principal principal, AclOperation operation, ResourcePattern pattern) {
    return new Acl(pattern, principal, Hosts.EVERY_HOST, operation, AclPermission.DENY);
  }

  /** The same rule for an address, or for a range like {@code 10.0.0.0/8}. */
  public Acl from(String newHost) {
    return new Acl(pattern, principal, newHost, operation, permission);
  }

  /**
   * Whether this ACL applies to an operation from an address. Only a rule that allows implies other
   * operations.
   */
  public boolean covers(AclOperation wanted, InetAddress client) {
    return (operation == wanted
            || operation == AclOperation.ALL
            || (permission == AclPermission.ALLOW && operation.implies(wanted)))
        && Hosts.matches(host, client);
  }

  /**
   * Returns this ACL if a cluster accepts it. A host name is accepted, as in Kafka, and never
   * matches.
   *
   * @throws IllegalArgumentException with the reason
   */
  public Acl validate() {
    checkLength("resource name", pattern.name(), MAX_NAME_LENGTH);
    checkLength("principal", principal.toString(), MAX_NAME_LENGTH);
    checkLength("host", host, MAX_HOST_LENGTH);
    if (pattern.type() == ResourceType.CLUSTER && !pattern.matches(Resource.CLUSTER.name())) {
      throw new IllegalArgumentException(
          "the name of the cluster resource is '"
              + pattern.name()
              + "', expected "
              + Resource.CLUSTER.name());
    }
    if (host.contains("/") && !Hosts.isValid(host)) {
      throw new IllegalArgumentException(
          "host '" + host + "' is not a range of addresses such as 10.0.0.0/8");
    }
    return this;
  }

  private static void checkLength(String what, String value, int limit) {
    if (value.isEmpty() || value.length() > limit) {
      throw new IllegalArgumentException(
          "the " + what + " has " + value.length() + " characters, expected 1 to " + limit);
    }
  }

  /** Like {@code Allow User:alice Write on Topic:orders from 10.0.0.7}. */
  @Override
  public String toString() {
    return "%s %s %s on %s%s"
        .formatted(
            permission.title(),
            principal,
            operation.title(),
            pattern,
            host.equals(Hosts.EVERY_HOST) ? "" : " from " + host);
  }
}
