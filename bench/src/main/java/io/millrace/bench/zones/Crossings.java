package io.millrace.bench.zones;

import io.millrace.bench.cluster.Machine;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The bytes of the IP packets that have crossed racks, as the kernel's firewall counts them. Ports
 * tell the packets apart, so a node's few requests to its own controller count too.
 */
record Crossings(long fromClients, long betweenNodes, long toClients) {
  private static final String RULES =
      """
      flush ruleset
      table ip zones {
        counter from_clients {}
        counter between_nodes {}
        counter to_clients {}
        chain packets {
          type filter hook output priority 0
          tcp dport { %1$s } counter name from_clients
          tcp sport { %1$s } counter name to_clients
          tcp dport { %2$s } counter name between_nodes
          tcp sport { %2$s } counter name between_nodes
        }
      }
      """;

  /** Starts loopback. Refuses a network that is in use, because counting replaces its firewall. */
  static void prepareNetwork() throws IOException, InterruptedException {
    if (!run("ip", "-oneline", "address").isBlank()) {
      throw new IOException("zones needs a network namespace of its own. Use: bench/run zones");
    }
    // Packets as on AWS. With segmentation offload, the counters would miss most headers.
    run("ip", "link", "set", "lo", "mtu", "9001", "gso_max_segs", "1", "up");
  }

  /**
   * @param clientPorts where clients reach the nodes of other racks
   * @param nodePorts where nodes reach each other
   */
  static void startCounting(List<Integer> clientPorts, List<Integer> nodePorts)
      throws IOException, InterruptedException {
    run("nft", RULES.formatted(joined(clientPorts), joined(nodePorts)));
  }

  /** Returns the bytes since the last call. */
  static Crossings take() throws IOException, InterruptedException {
    return parse(run("nft", "reset", "counters"));
  }

  private static Crossings parse(String counters) throws IOException {
    return new Crossings(
        bytes(counters, "from_clients"),
        bytes(counters, "between_nodes"),
        bytes(counters, "to_clients"));
  }

  long total() {
    return fromClients + betweenNodes + toClients;
  }

  private static long bytes(String counters, String name) throws IOException {
    Matcher counter =
        Pattern.compile("counter " + name + " \\{\\s*packets \\d+ bytes (\\d+)").matcher(counters);
    if (!counter.find()) {
      throw new IOException("nft shows no counter " + name + ":\n" + counters);
    }
    return Long.parseLong(counter.group(1));
  }

  private static String joined(List<Integer> ports) {
    return ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  private static String run(String... command) throws IOException, InterruptedException {
    return Machine.run(new ProcessBuilder(command));
  }
}
