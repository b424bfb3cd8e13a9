package io.millrace.tools.doctor;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.MemoryUse;
import io.millrace.client.report.ByteText;
import io.millrace.client.report.PartialAnswers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the memory budgets that are short, and names their largest users. */
final class MemoryChecks {
  private static final int SHORT_PERCENT = 80;

  /** A budget refuses what does not fit, so it can stop just below its limit. */
  private static final int FULL_PERCENT = 99;

  /** For the budgets that refuse clients. The others only slow them down. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          "producers", "Make the application reuse its producers",
          "transactions", "Make the application reuse its transactional ids",
          "groups", "Delete unused groups with millrace groups delete",
          "queues", "Delete unused queues with millrace queue delete",
          "queue-state", "Delete unused queues with millrace queue delete",
          "metadata", "Delete unused topics, add brokers",
          "connections", "Make the application close its connections",
          "total", "Free memory in the largest budgets, which millrace_memory_used_bytes shows");

  private MemoryChecks() {}

  /** Brokers that do not answer, such as Kafka's, are left out. */
  static List<Finding> read(Admin admin, List<BrokerInfo> brokers) {
    List<Integer> live =
        brokers.stream().filter(broker -> !broker.fenced()).map(BrokerInfo::id).toList();
    return of(PartialAnswers.of(admin.describeMemory(live)).join());
  }

  static List<Finding> of(Map<Integer, List<MemoryUse>> byBroker) {
    List<Finding> findings = new ArrayList<>();
    for (var broker : new TreeMap<>(byBroker).entrySet()) {
      broker.getValue().stream()
          .filter(use -> percent(use) >= SHORT_PERCENT)
          .forEach(use -> findings.add(shortage(broker.getKey(), use)));
    }
    if (findings.isEmpty() && !byBroker.isEmpty()) {
      findings.add(Finding.ok("memory", "no broker reports a memory budget that is short"));
    }
    return findings;
  }

  private static Finding shortage(int broker, MemoryUse use) {
    String message =
        "broker "
            + broker
            + " uses "
            + percent(use)
            + "% of the "
            + ByteText.of(use.limitBytes())
            + " in its memory budget '"
            + use.budget()
            + "'";
    if (!use.largestUser().isEmpty()) {
      message +=
          "; the largest user is "
              + use.largestUser()
              + " with "
              + ByteText.of(use.largestUserBytes());
    }
    String remedy = REMEDIES.get(use.budget());
    String advice = (remedy == null ? "If this lasts," : remedy + ", or") + " raise MILLRACE_HEAP.";
    return remedy != null && percent(use) >= FULL_PERCENT
        ? Finding.problem("memory", message, advice)
        : Finding.warning("memory", message, advice);
  }

  private static long percent(MemoryUse use) {
    return 100 * use.usedBytes() / Math.max(1, use.limitBytes());
  }
}
