package io.millrace.bench.growth;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The user as whom the loads write and read. It is no super user, so its ACLs are checked. */
record Application(Path authority, String password) {
  private static final String USER = "application";

  static Application register(Admin admin, Path authority)
      throws InterruptedException, ExecutionException {
    String password = UUID.randomUUID().toString();
    var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    admin
        .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(USER, scram, password)))
        .all()
        .get();
    var allow =
        new AccessControlEntry("User:" + USER, "*", AclOperation.ALL, AclPermissionType.ALLOW);
    admin
        .createAcls(
            Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                .map(type -> new ResourcePattern(type, "*", PatternType.LITERAL))
                .map(resources -> new AclBinding(resources, allow))
                .toList())
        .all()
        .get();
    return new Application(authority, password);
  }

  /** For the Java clients. */
  Map<String, String> settings() {
    return Map.of(
        "sasl.mechanism",
        "SCRAM-SHA-256",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
            .formatted(USER, password));
  }

  /** For the program of a {@link ForeignClient}. */
  Map<String, String> environment() {
    return Map.of(
        "ROUNDTRIP_CA",
        authority.toString(),
        "ROUNDTRIP_USER",
        USER,
        "ROUNDTRIP_PASSWORD",
        password);
  }
}
