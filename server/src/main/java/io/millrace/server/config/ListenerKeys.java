package io.millrace.server.config;

import io.millrace.config.ConfigKey;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Settings for one listener: {@code listener.name.LISTENER.KEY}, and for one of its SASL mechanisms
 * {@code listener.name.LISTENER.MECHANISM.KEY}. They override {@code KEY}.
 */
public final class ListenerKeys {
  static final String PREFIX = "listener.name.";

  private ListenerKeys() {}

  /** Whether each listener can have its own value for a key. */
  static boolean isPerListener(String key) {
    return key.startsWith("ssl.")
        || key.startsWith("sasl.")
        || key.equals("connections.max.reauth.ms");
  }

  /** The key that a setting overrides, under the name of the setting; null if there is none. */
  public static @Nullable ConfigKey<?> find(String name, Collection<ConfigKey<?>> keys) {
    if (name.startsWith(PREFIX)) {
      for (ConfigKey<?> key : keys) {
        if (isPerListener(key.name()) && name.endsWith("." + key.name())) {
          return key.named(name, key.sentence());
        }
      }
    }
    return null;
  }
}
