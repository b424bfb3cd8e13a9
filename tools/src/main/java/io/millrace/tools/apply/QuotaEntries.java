package io.millrace.tools.apply;

import io.millrace.protocol.quota.QuotaEntity;
import io.millrace.protocol.quota.QuotaType;
import io.millrace.server.network.IpAddresses;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.quotas.Limits;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads and writes the entries under {@code quotas}. An empty name stands for the default. */
final class QuotaEntries {
  private static final List<String> FIELDS =
      Stream.concat(
              Stream.of("user", "clientId", "ip"),
              Stream.of(QuotaType.values()).map(QuotaType::key))
          .toList();

  private QuotaEntries() {}

  static void read(YamlValue entry, Map<QuotaEntity, ClusterFile.Quota> quotas) {
    entry.allowOnly(FIELDS);
    QuotaEntity entity =
        new QuotaEntity(
            entry.has("user") ? entry.get("user").text() : null,
            entry.has("clientId") ? entry.get("clientId").text() : null,
            entry.has("ip") ? address(entry.get("ip")) : null);
    Map<QuotaType, Double> limits = new EnumMap<>(QuotaType.class);
    entry
        .entries()
        .forEach(
            (key, value) -> {
              if (QuotaType.find(key) != null) {
                try {
                  QuotaType type = QuotaType.of(entity, key);
                  limits.put(type, Limits.parse(type, value.numberOrText()));
                } catch (CommandFailure | IllegalArgumentException e) {
                  throw value.error(String.valueOf(e.getMessage()));
                }
              }
            });
    ClusterFile.Quota earlier = quotas.put(entity, new ClusterFile.Quota(entry.line(), limits));
    if (earlier != null) {
      throw entry.error("the quotas of " + entity + " are already in line " + earlier.line());
    }
  }

  /** In the form that brokers store, so that a second run finds it. */
  private static String address(YamlValue value) {
    String address =
        value.text().isEmpty() ? QuotaEntity.DEFAULT : IpAddresses.canonical(value.text());
    if (address == null) {
      throw value.error("'" + value.text() + "' is not an IP address");
    }
    return address;
  }

  static List<Map<String, Object>> write(Map<QuotaEntity, Map<QuotaType, Double>> quotas) {
    Map<String, Map<String, Object>> entries = new TreeMap<>();
    quotas.forEach(
        (entity, limits) -> {
          Map<String, Object> entry = new LinkedHashMap<>();
          entity
              .names()
              .forEach(
                  (type, name) -> entry.put(type.equals("client-id") ? "clientId" : type, name));
          texts(limits).forEach((key, limit) -> entry.put(key, YamlWriter.typed(limit)));
          entries.put(entity.toString(), entry);
        });
    return List.copyOf(entries.values());
  }

  static Map<String, String> texts(Map<QuotaType, Double> limits) {
    Map<String, String> texts = new TreeMap<>();
    limits.forEach((type, limit) -> texts.put(type.key(), Limits.number(limit)));
    return texts;
  }
}
