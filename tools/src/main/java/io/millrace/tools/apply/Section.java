package io.millrace.tools.apply;

import java.util.Locale;

/** The top-level fields of a file. */
enum Section {
  BROKER_DEFAULTS,
  BROKERS,
  TOPICS,
  QUEUES,
  GROUPS,
  USERS,
  ACLS,
  QUOTAS;

  @Override
  public String toString() {
    return this == BROKER_DEFAULTS ? "brokerDefaults" : name().toLowerCase(Locale.ROOT);
  }
}
