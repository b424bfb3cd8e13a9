package io.millrace.protocol.acl;

/** Whether an ACL allows or denies. A denial always wins. */
public enum AclPermission implements WireCode {
  DENY(2),
  ALLOW(3);

  private final byte code;

  AclPermission(int code) {
    this.code = (byte) code;
  }

  @Override
  public byte code() {
    return code;
  }
}
