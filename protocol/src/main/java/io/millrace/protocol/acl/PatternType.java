package io.millrace.protocol.acl;

/** How the name in an ACL is compared with that of a resource (KIP-290). */
public enum PatternType implements WireCode {
  /** Only in filters: every pattern that applies to the name. */
  MATCH(2),
  /** The same name. {@code *} stands for every name. */
  LITERAL(3),
  /** Every name that starts with it. */
  PREFIXED(4);

  private final byte code;

  PatternType(int code) {
    this.code = (byte) code;
  }

  @Override
  public byte code() {
    return code;
  }
}
