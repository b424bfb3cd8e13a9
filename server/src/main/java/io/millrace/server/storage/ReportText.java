package io.millrace.server.storage;

import io.millrace.replication.tier.OffsetGap;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Phrases that the reports about the store share. */
final class ReportText {
  static final String HELD =
      "No tiered record expires and no object is deleted until you run 'millrace storage release'.";

  private static final int SHOWN = 5;

  private ReportText() {}

  /** The first few items, and the number of the others. */
  static String some(Collection<?> items) {
    String shown =
        items.stream().limit(SHOWN).map(String::valueOf).collect(Collectors.joining(", "));
    return items.size() > SHOWN ? shown + " and " + (items.size() - SHOWN) + " more" : shown;
  }

  static String lost(String partition, List<OffsetGap> gaps) {
    return "Partition "
        + partition
        + " has lost the offsets "
        + some(gaps)
        + ": their objects are missing or damaged.";
  }

  static String discardOptions(Collection<?> ids) {
    return ids.stream().map(id -> "--discard=" + id).collect(Collectors.joining(" "));
  }
}
