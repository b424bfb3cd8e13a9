package io.millrace.bench.cluster;

/**
 * What a workload needs of its nodes. Other nodes go without it, because it costs time or memory.
 */
public enum Needs {
  /** A second listener for clients, with TLS. Replication stays on the plain one. */
  TLS_LISTENER,

  /** A disk for each node, with 125 MB/s and 3,000 operations a second. */
  LIMITED_DISK,

  /** JVMs that see 32 processors, and start the threads of a large server. */
  MANY_PROCESSORS,

  /** A directory for tiered storage. Kafka ignores the setting. */
  OBJECT_STORE,

  /** None of the settings that make other benchmarks shorter. */
  DEFAULT_SETTINGS
}
