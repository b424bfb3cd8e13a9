package io.millrace.replication;

/** Unused. Kept for compatibility, because {@link ReplicaContext} names this class. */
public final class ClientActivity {

  ClientActivity() {}
}
