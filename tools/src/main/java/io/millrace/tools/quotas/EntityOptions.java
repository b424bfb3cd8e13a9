package io.millrace.tools.quotas;

import io.millrace.protocol.quota.QuotaEntity;
import io.millrace.protocol.quota.QuotaType;
import io.millrace.server.network.IpAddresses;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import java.util.Collection;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say whom a quota is for. */
final class EntityOptions {
  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "A user. Clients without a login are the user ANONYMOUS.")
  private @Nullable String user;

  @Option(names = "--user-defaults", description = "Each user without a quota of their own.")
  private boolean userDefaults;

  @Option(
      names = {"--client-id", "--client"},
      paramLabel = "ID",
      description = "A client id. Can be combined with a user.")
  private @Nullable String clientId;

  @Option(names = "--client-defaults", description = "Each client id without a quota of its own.")
  private boolean clientDefaults;

  @Option(names = "--ip", paramLabel = "ADDRESS", description = "An IP address.")
  private @Nullable String ip;

  @Option(names = "--ip-defaults", description = "Each address without a quota of its own.")
  private boolean ipDefaults;

  boolean isGiven() {
    return user != null
        || clientId != null
        || ip != null
        || userDefaults
        || clientDefaults
        || ipDefaults;
  }

  QuotaEntity entity() {
    String address = ip == null ? null : Objects.requireNonNullElse(IpAddresses.canonical(ip), ip);
    try {
      return new QuotaEntity(
          name("--user", user, userDefaults),
          name("--client", clientId, clientDefaults),
          name("--ip", address, ipDefaults));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          String.valueOf(e.getMessage()),
          "For example: --user alice, --user-defaults, --client-id batch or --ip 10.0.0.7");
    }
  }

  /** The quota of the entity with this name. */
  QuotaType type(String key) {
    try {
      return QuotaType.of(entity(), key.replace('-', '_'));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), null);
    }
  }

  private static @Nullable String name(String option, @Nullable String name, boolean isDefault) {
    if (name != null && (isDefault || name.isEmpty())) {
      throw new IllegalArgumentException(
          "use either " + option + " with a name, or " + option + "-defaults");
    }
    return isDefault ? QuotaEntity.DEFAULT : name;
  }

  /** The nearest matches of the user and the client id, among those that have quotas. */
  String guess(Collection<QuotaEntity> existing) {
    return NameKind.didYouMean(
        existing.stream()
            .flatMap(one -> one.names().values().stream())
            .filter(name -> !name.equals(QuotaEntity.DEFAULT))
            .toList(),
        Stream.concat(Stream.ofNullable(user), Stream.ofNullable(clientId)).toArray(String[]::new));
  }
}
