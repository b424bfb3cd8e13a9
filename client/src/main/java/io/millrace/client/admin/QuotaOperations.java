package io.millrace.client.admin;

import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasRequest.EntityData;
import io.millrace.protocol.message.AlterClientQuotasRequest.EntryData;
import io.millrace.protocol.message.AlterClientQuotasRequest.OpData;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.protocol.message.DescribeClientQuotasResponse;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.quota.QuotaEntity;
import io.millrace.protocol.quota.QuotaType;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Lists and changes quotas at any broker. Any thread; continues on the loop. */
final class QuotaOperations {
  private final ClusterClient cluster;
  private final long timeoutNanos;

  QuotaOperations(ClusterClient cluster, long timeoutNanos) {
    this.cluster = cluster;
    this.timeoutNanos = timeoutNanos;
  }

  CompletableFuture<Map<QuotaEntity, Map<QuotaType, Double>>> list() {
    var request = new DescribeClientQuotasRequest(List.of(), false);
    return Attempts.run(
        cluster,
        "listQuotas",
        timeoutNanos,
        () -> cluster.askAny(request, requestNanos()).thenApply(QuotaOperations::readList));
  }

  private static Map<QuotaEntity, Map<QuotaType, Double>> readList(ResponseMessage response) {
    var answer = (DescribeClientQuotasResponse) response;
    Answers.require(answer.errorCode(), answer.errorMessage(), "list quotas");
    Map<QuotaEntity, Map<QuotaType, Double>> all = new LinkedHashMap<>();
    for (var entry : Objects.requireNonNull(answer.entries(), "entries")) {
      Map<QuotaType, Double> limits = new EnumMap<>(QuotaType.class);
      for (var value : entry.values()) {
        QuotaType type = QuotaType.find(value.key());
        if (type != null) {
          limits.put(type, value.value());
        }
      }
      all.put(
          QuotaEntity.fromParts(
              entry.entity(), part -> part.entityType(), part -> part.entityName()),
          Collections.unmodifiableMap(limits));
    }
    return Collections.unmodifiableMap(all);
  }

  CompletableFuture<Void> set(QuotaEntity entity, Map<QuotaType, Double> limits) {
    return alter(
        entity,
        limits.entrySet().stream()
            .map(limit -> new OpData(limit.getKey().key(), limit.getValue(), false))
            .toList());
  }

  CompletableFuture<Void> remove(QuotaEntity entity, Collection<QuotaType> types) {
    return alter(
        entity, types.stream().distinct().map(type -> new OpData(type.key(), 0, true)).toList());
  }

  private CompletableFuture<Void> alter(QuotaEntity entity, List<OpData> ops) {
    var request =
        new AlterClientQuotasRequest(
            List.of(new EntryData(entity.toParts(EntityData::new), ops)), false);
    String operation = "change quotas of " + entity;
    return Attempts.run(
        cluster,
        operation,
        timeoutNanos,
        () ->
            cluster
                .sendToAny(request, requestNanos())
                .thenAccept(
                    response -> {
                      for (var entry : ((AlterClientQuotasResponse) response).entries()) {
                        Answers.require(entry.errorCode(), entry.errorMessage(), operation);
                      }
                    }));
  }

  private long requestNanos() {
    return cluster.config().requestTimeout().toNanos();
  }
}
