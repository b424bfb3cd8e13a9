package io.millrace.server.handler.view;

import io.millrace.protocol.record.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Identifies one delivery of a message. Clients get it in a header and send it back as a key. */
record Receipt(String memberId, int partition, long offset, int deliveryCount) {

  private static final Pattern TEXT = Pattern.compile("([^:]+):(\\d{1,9}):(\\d{1,18}):(\\d{1,5})");

  /** Null if the text is not a receipt. */
  static @Nullable Receipt parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches()
        ? new Receipt(
            parts.group(1),
            Integer.parseInt(parts.group(2)),
            Long.parseLong(parts.group(3)),
            Integer.parseInt(parts.group(4)))
        : null;
  }

  /** A message's headers with those of this delivery. A forwarded message may have older ones. */
  List<Header> addTo(List<Header> own) {
    List<Header> added =
        List.of(
            Header.of(
                "queue-receipt", memberId + ":" + partition + ":" + offset + ":" + deliveryCount),
            Header.of("queue-offset", Long.toString(offset)),
            Header.of("queue-delivery-count", Integer.toString(deliveryCount)));
    List<Header> all = new ArrayList<>(own);
    added.forEach(header -> all.removeIf(old -> old.key().equals(header.key())));
    all.addAll(added);
    return all;
  }
}
