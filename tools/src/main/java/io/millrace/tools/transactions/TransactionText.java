package io.millrace.tools.transactions;

import io.millrace.client.TopicPartition;
import io.millrace.client.TransactionDescription;
import io.millrace.tools.groups.Ages;
import io.millrace.tools.groups.GroupText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Text and JSON for transactions. Pure. */
public final class TransactionText {

  private TransactionText() {}

  /** How long the transaction has been open: {@code 42.1s}. */
  static String age(TransactionDescription transaction, long nowMillis) {
    return transaction.startMillis() < 0 ? "-" : Ages.text(nowMillis - transaction.startMillis());
  }

  /** {@code billing-app at 10.0.0.5}. */
  static String client(TransactionDescription transaction) {
    if (transaction.clientId().isEmpty() && transaction.clientHost().isEmpty()) {
      return "-";
    }
    return transaction.clientHost().isEmpty()
        ? transaction.clientId()
        : transaction.clientId() + " at " + transaction.clientHost();
  }

  /** {@code 120 records in 2 partitions}; a dash if none are waiting. */
  static String waiting(Collection<HeldPartition> held) {
    long records = held.stream().mapToLong(HeldPartition::waiting).sum();
    return held.isEmpty()
        ? "-"
        : GroupText.count(records, "record") + " in " + GroupText.count(held.size(), "partition");
  }

  /** Why consumers of committed records wait in these partitions: a line for each transaction. */
  public static List<String> reasons(
      Collection<HeldPartition> held, KnownTransactions known, long nowMillis) {
    Map<String, List<HeldPartition>> byHolder = new TreeMap<>();
    held.forEach(
        each ->
            byHolder
                .computeIfAbsent(holder(each, known, nowMillis), name -> new ArrayList<>())
                .add(each));
    return byHolder.entrySet().stream()
        .map(
            holder ->
                "read_committed consumers are blocked by "
                    + holder.getKey()
                    + ": "
                    + holder.getValue().stream()
                        .map(
                            each ->
                                "partition "
                                    + each.partition().partition()
                                    + " at offset "
                                    + each.lastStable())
                        .collect(Collectors.joining(", ")))
        .toList();
  }

  private static String holder(HeldPartition held, KnownTransactions known, long nowMillis) {
    long producerId = held.holder().producerId();
    return known
        .of(producerId)
        .map(
            transaction ->
                "the transaction of "
                    + transaction.transactionalId()
                    + ", open for "
                    + age(transaction, nowMillis))
        .orElse(
            "a transaction of producer "
                + producerId
                + " that is unknown to any coordinator (see millrace transactions list --hanging)");
  }

  static Map<String, Object> json(
      TransactionDescription transaction, Collection<HeldPartition> held, long nowMillis) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("transactionalId", transaction.transactionalId());
    json.put("state", transaction.state());
    json.put("ageMs", transaction.startMillis() < 0 ? null : nowMillis - transaction.startMillis());
    json.put("timeoutMs", transaction.timeoutMillis());
    json.put("producerId", transaction.producerId());
    json.put("producerEpoch", transaction.producerEpoch());
    json.put("coordinator", transaction.coordinator().id());
    json.put("clientId", orNull(transaction.clientId()));
    json.put("clientHost", orNull(transaction.clientHost()));
    json.put("partitions", names(transaction.partitions()));
    json.put("waiting", held.stream().map(TransactionText::json).toList());
    return json;
  }

  private static Map<String, Object> json(HeldPartition held) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("partition", held.partition().toString());
    json.put("lastStableOffset", held.lastStable());
    json.put("endOffset", held.end());
    return json;
  }

  private static List<String> names(Collection<TopicPartition> partitions) {
    return partitions.stream().sorted().map(TopicPartition::toString).toList();
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
