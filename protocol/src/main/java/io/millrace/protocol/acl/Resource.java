package io.millrace.protocol.acl;

/** Something that a request uses, whether it exists or not. */
public record Resource(ResourceType type, String name) {
  /** Every cluster has this name in ACLs. */
  public static final Resource CLUSTER = new Resource(ResourceType.CLUSTER, "kafka-cluster");

  public static Resource topic(String name) {
    return new Resource(ResourceType.TOPIC, name);
  }

  public static Resource group(String id) {
    return new Resource(ResourceType.GROUP, id);
  }

  public static Resource transactionalId(String id) {
    return new Resource(ResourceType.TRANSACTIONAL_ID, id);
  }

  /** The pattern for this name only, or for all names if it is {@code *}. */
  public ResourcePattern literal() {
    return new ResourcePattern(type, PatternType.LITERAL, name);
  }

  /** The pattern for all names that start with this one. */
  public ResourcePattern prefixed() {
    return new ResourcePattern(type, PatternType.PREFIXED, name);
  }

  @Override
  public String toString() {
    return type.title() + ":" + name;
  }
}
