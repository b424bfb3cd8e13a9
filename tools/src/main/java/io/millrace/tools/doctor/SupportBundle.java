package io.millrace.tools.doctor;

import io.millrace.client.BrokerInfo;
import io.millrace.client.ClientConfig;
import io.millrace.client.ConfigEntry;
import io.millrace.client.ConfigResource;
import io.millrace.client.LogDirectory;
import io.millrace.client.PartitionDescription;
import io.millrace.client.QuorumDescription;
import io.millrace.client.TopicDescription;
import io.millrace.tools.output.Json;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON file for a bug report. It shows a setting's value only if that is known to be harmless,
 * because a broker does not mark every secret as sensitive.
 */
final class SupportBundle {

  private static final String HIDDEN = "[hidden]";
  private static final Pattern SECRET_KEY =
      Pattern.compile("password|secret|jaas|credential|\\.key$|\\.pin$");
  private static final Pattern NUMBER_OR_FLAG = Pattern.compile("-?[0-9.]*|true|false");
  private static final Pattern HARMLESS_KEY =
      Pattern.compile(
          "(.*\\.)?(listeners|protocols?|protocol\\.map|mechanisms?|policy|type|dirs?|rack|roles|voters|servers|listener\\.names?)");

  /** The address of an identity provider, which errors quote, may contain credentials. */
  private static final Pattern WEB_ADDRESS = Pattern.compile("https?://[^\\s\"\\\\]+");

  private SupportBundle() {}

  /**
   * The contents of the file.
   *
   * @param cluster null if it could not be reached
   */
  static String text(
      String version, ClientConfig client, Report report, @Nullable ClusterSnapshot cluster) {
    Map<String, Object> bundle = new LinkedHashMap<>();
    bundle.put("createdAt", Instant.now());
    bundle.put("version", version);
    bundle.put(
        "system",
        Stream.of("os.name", "os.version", "os.arch")
            .map(System::getProperty)
            .collect(Collectors.joining(" ")));
    bundle.put("bootstrapServers", client.bootstrapServers());
    bundle.put("securityProtocol", client.security().protocol());
    bundle.putAll(report.json());
    if (cluster != null) {
      QuorumDescription quorum = cluster.quorum();
      bundle.put("quorum", quorum == null ? null : quorum(quorum));
      bundle.put(
          "brokers", cluster.brokers().stream().map(broker -> broker(cluster, broker)).toList());
      bundle.put("topics", cluster.topics().stream().map(topic -> topic(cluster, topic)).toList());
    }
    return WEB_ADDRESS.matcher(Json.line(bundle)).replaceAll(HIDDEN) + "\n";
  }

  private static Map<String, Object> quorum(QuorumDescription quorum) {
    return Map.of(
        "leader",
        quorum.leaderId(),
        "term",
        quorum.leaderEpoch(),
        "voters",
        quorum.voters().stream()
            .map(
                voter ->
                    Map.of(
                        "id", voter.id(), "alive", quorum.isAlive(voter), "lag", quorum.lag(voter)))
            .toList());
  }

  private static Map<String, Object> broker(ClusterSnapshot cluster, BrokerInfo broker) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", broker.id());
    json.put("address", broker.address());
    json.put("rack", broker.rack());
    json.put("state", broker.state());
    json.put(
        "disks",
        cluster.disks().getOrDefault(broker.id(), List.of()).stream()
            .map(SupportBundle::disk)
            .toList());
    json.put("configs", changedConfigs(cluster, ConfigResource.broker(broker.id())));
    return json;
  }

  private static Map<String, Object> disk(LogDirectory disk) {
    return Map.of(
        "path",
        disk.path(),
        "failed",
        disk.failed(),
        "totalBytes",
        disk.totalBytes(),
        "usableBytes",
        disk.usableBytes());
  }

  private static Map<String, Object> topic(ClusterSnapshot cluster, TopicDescription topic) {
    return Map.of(
        "name",
        topic.name(),
        "configs",
        changedConfigs(cluster, ConfigResource.topic(topic.name())),
        "partitions",
        topic.partitions().stream().map(SupportBundle::partition).toList());
  }

  private static Map<String, Object> partition(PartitionDescription one) {
    return Map.of(
        "partition",
        one.partition(),
        "leader",
        one.leader(),
        "leaderEpoch",
        one.leaderEpoch(),
        "replicas",
        one.replicas(),
        "inSyncReplicas",
        one.inSyncReplicas());
  }

  private static Map<String, String> changedConfigs(
      ClusterSnapshot cluster, ConfigResource resource) {
    Map<String, String> configs = new TreeMap<>();
    for (ConfigEntry entry : cluster.configs().getOrDefault(resource, List.of())) {
      if (entry.source() != ConfigEntry.Source.DEFAULT) {
        configs.put(entry.name(), shownValue(entry));
      }
    }
    return configs;
  }

  static String shownValue(ConfigEntry entry) {
    String value = entry.value();
    if (value == null || entry.sensitive() || SECRET_KEY.matcher(entry.name()).find()) {
      return HIDDEN;
    }
    return NUMBER_OR_FLAG.matcher(value).matches() || HARMLESS_KEY.matcher(entry.name()).matches()
        ? value
        : HIDDEN;
  }
}
