package io.millrace.metadata.image;

import io.millrace.protocol.quota.QuotaEntity;

/**
 * A resource with dynamic configs.
 *
 * @param type the kind
 * @param name the name of the topic, group or subscription to client metrics, the entity of a
 *     quota, the broker's id in decimal, or empty for the default of all brokers
 */
public record ConfigResource(Type type, String name) implements Comparable<ConfigResource> {

  /** Kinds of resource, with Kafka's numbers. */
  public enum Type {
    TOPIC(2),
    BROKER(4),
    CLIENT_METRICS(16),
    GROUP(32),
    /** Kafka has separate APIs for quotas, so no request can name this type. */
    QUOTA(-1);

    private final int code;

    Type(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }
  }

  /** The configs that apply to every broker. */
  public static final ConfigResource BROKER_DEFAULT = new ConfigResource(Type.BROKER, "");

  public static ConfigResource topic(String name) {
    return new ConfigResource(Type.TOPIC, name);
  }

  public static ConfigResource broker(int id) {
    return new ConfigResource(Type.BROKER, Integer.toString(id));
  }

  public static ConfigResource group(String id) {
    return new ConfigResource(Type.GROUP, id);
  }

  public static ConfigResource clientMetrics(String subscription) {
    return new ConfigResource(Type.CLIENT_METRICS, subscription);
  }

  public static ConfigResource quota(QuotaEntity entity) {
    return new ConfigResource(Type.QUOTA, entity.toString());
  }

  @Override
  public int compareTo(ConfigResource other) {
    int byType = type.compareTo(other.type);
    return byType != 0 ? byType : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return type.name().toLowerCase(java.util.Locale.ROOT)
        + ":"
        + (name.isEmpty() ? "<default>" : name);
  }
}
