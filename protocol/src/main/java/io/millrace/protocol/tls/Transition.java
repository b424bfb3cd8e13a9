package io.millrace.protocol.tls;

/**
 * The stages in which a running cluster is secured. Nodes in neighbouring stages can reach one
 * another, so each stage is one rolling restart.
 */
public enum Transition {
  /** Secured ports also accept plain connections. Nodes still connect in plain text. */
  ACCEPT,
  /** Nodes connect with TLS. Plain connections are still accepted. */
  CONNECT,
  /** Each port accepts only its own protocol. */
  NONE;

  /** Whether secured ports accept plain connections, which have full access. */
  public boolean acceptsPlain() {
    return this != NONE;
  }
}
