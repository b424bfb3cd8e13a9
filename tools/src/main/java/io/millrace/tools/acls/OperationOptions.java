package io.millrace.tools.acls;

import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.acl.ResourceType;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The operations that a command is about: by name, or by what a client does. */
public final class OperationOptions {
  @Option(
      names = "--operation",
      paramLabel = "NAME",
      split = ",",
      description =
          "Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs,"
              + " ClusterAction, IdempotentWrite, CreateTokens, DescribeTokens or All.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--producer",
      description =
          "What a producer needs: Write, Describe and Create on the topic, Write and Describe on"
              + " the transactional id.")
  private boolean producer;

  @Option(
      names = "--consumer",
      description =
          "What a consumer or queue receiver needs: Read and Describe on the topic, Read on"
              + " the group.")
  private boolean consumer;

  boolean isEmpty() {
    return names.isEmpty() && !hasShortcut();
  }

  boolean hasShortcut() {
    return producer || consumer;
  }

  boolean isConsumer() {
    return consumer;
  }

  /** The operations for resources of a type. The shortcuts are those of Kafka's tool. */
  Set<AclOperation> on(ResourceType type) {
    Set<AclOperation> operations = EnumSet.noneOf(AclOperation.class);
    names.forEach(name -> operations.add(named(name)));
    if (producer && type == ResourceType.TOPIC) {
      operations.addAll(List.of(AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.CREATE));
    }
    if (producer && type == ResourceType.TRANSACTIONAL_ID) {
      operations.addAll(List.of(AclOperation.WRITE, AclOperation.DESCRIBE));
    }
    if (consumer && type == ResourceType.TOPIC) {
      operations.addAll(List.of(AclOperation.READ, AclOperation.DESCRIBE));
    }
    if (consumer && type == ResourceType.GROUP) {
      operations.add(AclOperation.READ);
    }
    return operations;
  }

  /** Like {@link #on}, and fails unless there is at least one and all apply to the resource. */
  Set<AclOperation> required(Resource resource) {
    Set<AclOperation> operations = on(resource.type());
    List<AclOperation> possible = resource.type().operations();
    String choice = "--operation with All, " + titles(possible) + ".";
    if (operations.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "no operation is given for " + resource,
          "Use " + (hasShortcut() ? "" : "--producer, --consumer, or ") + choice);
    }
    for (AclOperation operation : operations) {
      if (operation != AclOperation.ALL && !possible.contains(operation)) {
        throw new CommandFailure(
            ExitCode.USAGE, operation.title() + " has no meaning for " + resource, "Use " + choice);
      }
    }
    return operations;
  }

  public static AclOperation named(String name) {
    for (AclOperation operation : AclOperation.values()) {
      if (operation.title().equalsIgnoreCase(name.replaceAll("[-_]", ""))) {
        return operation;
      }
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "unknown operation '" + name + "'",
        "Use one of " + titles(List.of(AclOperation.values())) + ".");
  }

  static String titles(List<AclOperation> operations) {
    return operations.stream().map(AclOperation::title).collect(Collectors.joining(", "));
  }
}
