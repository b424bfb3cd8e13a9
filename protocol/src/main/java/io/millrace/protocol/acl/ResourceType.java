package io.millrace.protocol.acl;

import static io.millrace.protocol.acl.AclOperation.ALTER;
import static io.millrace.protocol.acl.AclOperation.ALTER_CONFIGS;
import static io.millrace.protocol.acl.AclOperation.CLUSTER_ACTION;
import static io.millrace.protocol.acl.AclOperation.CREATE;
import static io.millrace.protocol.acl.AclOperation.CREATE_TOKENS;
import static io.millrace.protocol.acl.AclOperation.DELETE;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE_CONFIGS;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE_TOKENS;
import static io.millrace.protocol.acl.AclOperation.IDEMPOTENT_WRITE;
import static io.millrace.protocol.acl.AclOperation.READ;
import static io.millrace.protocol.acl.AclOperation.TWO_PHASE_COMMIT;
import static io.millrace.protocol.acl.AclOperation.WRITE;

import io.millrace.protocol.ErrorCode;
import java.util.List;

/** The kinds of things that ACLs protect. */
public enum ResourceType implements WireCode {
  TOPIC(2),
  GROUP(3),
  CLUSTER(4),
  TRANSACTIONAL_ID(5),
  DELEGATION_TOKEN(6),
  /** The owner of delegation tokens, named like {@code User:alice} (KIP-373). */
  USER(7);

  private final byte code;

  ResourceType(int code) {
    this.code = (byte) code;
  }

  @Override
  public byte code() {
    return code;
  }

  /** The error for a client without permission. */
  public ErrorCode error() {
    return switch (this) {
      case TOPIC -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      case GROUP -> ErrorCode.GROUP_AUTHORIZATION_FAILED;
      case CLUSTER -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      case DELEGATION_TOKEN, USER -> ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
    };
  }

  /** The operations that have a meaning for this type. */
  public List<AclOperation> operations() {
    return switch (this) {
      case TOPIC ->
          List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case GROUP -> List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case CLUSTER ->
          List.of(
              CREATE,
              ALTER,
              DESCRIBE,
              CLUSTER_ACTION,
              DESCRIBE_CONFIGS,
              ALTER_CONFIGS,
              IDEMPOTENT_WRITE);
      case TRANSACTIONAL_ID -> List.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT);
      case DELEGATION_TOKEN -> List.of(DESCRIBE);
      case USER -> List.of(CREATE_TOKENS, DESCRIBE_TOKENS);
    };
  }
}
