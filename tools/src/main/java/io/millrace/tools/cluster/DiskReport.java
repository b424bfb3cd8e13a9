package io.millrace.tools.cluster;

import io.millrace.client.LogDirectory;
import io.millrace.tools.output.ByteCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The state of the brokers' log directories, and what to do about those that are out of service.
 *
 * @param byBroker the directories of each broker that answered
 */
record DiskReport(Map<Integer, List<LogDirectory>> byBroker) {

  boolean allWell() {
    return byBroker.values().stream().flatMap(List::stream).noneMatch(LogDirectory::failed);
  }

  /** A short state for the table of brokers. */
  String of(int broker) {
    List<LogDirectory> known = byBroker.getOrDefault(broker, List.of());
    if (known.isEmpty()) {
      return "unknown";
    }
    long full = known.stream().filter(LogDirectory::full).count();
    long failed = known.stream().filter(LogDirectory::failed).count() - full;
    List<String> parts = new ArrayList<>();
    if (full > 0) {
      parts.add(full + " of " + known.size() + " full");
    }
    if (failed > 0) {
      parts.add(failed + " of " + known.size() + " failed");
    }
    return parts.isEmpty() ? "ok" : String.join(", ", parts);
  }

  /**
   * The progress of a broker's background check for corrupt data, in percent: the minimum over its
   * directories. -1 if it is off or unknown.
   */
  int scrubPercent(int broker) {
    return byBroker.getOrDefault(broker, List.of()).stream()
        .filter(directory -> !directory.failed())
        .mapToInt(LogDirectory::scrubPercent)
        .min()
        .orElse(-1);
  }

  /** A line for each directory that is out of service. */
  List<String> advice() {
    List<String> lines = new ArrayList<>();
    byBroker.forEach(
        (broker, directories) ->
            directories.stream()
                .filter(LogDirectory::failed)
                .forEach(one -> lines.add("Broker " + broker + ": " + adviceOn(one))));
    return lines;
  }

  private static String adviceOn(LogDirectory directory) {
    return directory.full()
        ? directory.path()
            + " is full ("
            + ByteCount.text(directory.usableBytes())
            + " of "
            + ByteCount.text(directory.totalBytes())
            + " left). Free "
            + ByteCount.text(directory.missingBytes())
            + " more; the broker then uses it again"
        : directory.path()
            + " has failed; see the node's log. Repair the disk and restart the node"
            + " (if the disk was only full, the broker uses it again in a few seconds)";
  }

  /** The paths of all directories that are out of service, or only of those that are full. */
  List<String> paths(int broker, boolean fullOnly) {
    return byBroker.getOrDefault(broker, List.of()).stream()
        .filter(one -> fullOnly ? one.full() : one.failed())
        .map(LogDirectory::path)
        .toList();
  }
}
