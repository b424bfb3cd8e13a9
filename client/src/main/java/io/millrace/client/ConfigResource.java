package io.millrace.client;

/**
 * Something that has configs.
 *
 * @param name the name or id; empty for the defaults of all brokers
 */
public record ConfigResource(Type type, String name) {

  /** The kind of resource. */
  public enum Type {
    TOPIC((byte) 2),
    BROKER((byte) 4),
    /** The log levels of a broker, by logger. They apply until the broker stops. */
    BROKER_LOGGER((byte) 8),
    /** A client metrics subscription. */
    CLIENT_METRICS((byte) 16),
    GROUP((byte) 32);

    private final byte code;

    Type(byte code) {
      this.code = code;
    }

    public byte code() {
      return code;
    }
  }

  public static ConfigResource topic(String name) {
    return new ConfigResource(Type.TOPIC, name);
  }

  public static ConfigResource broker(int id) {
    return new ConfigResource(Type.BROKER, Integer.toString(id));
  }

  /** The defaults of all brokers. */
  public static ConfigResource brokerDefaults() {
    return new ConfigResource(Type.BROKER, "");
  }

  /** The log levels of a broker. */
  public static ConfigResource brokerLogger(int id) {
    return new ConfigResource(Type.BROKER_LOGGER, Integer.toString(id));
  }

  public static ConfigResource group(String id) {
    return new ConfigResource(Type.GROUP, id);
  }

  @Override
  public String toString() {
    return switch (type) {
      case TOPIC -> "topic '" + name + "'";
      case BROKER -> name.isEmpty() ? "the default of all brokers" : "broker " + name;
      case BROKER_LOGGER -> "the log levels of broker " + name;
      case CLIENT_METRICS -> "client metrics '" + name + "'";
      case GROUP -> "group '" + name + "'";
    };
  }
}
