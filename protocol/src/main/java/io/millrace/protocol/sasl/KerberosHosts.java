package io.millrace.protocol.sasl;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Chooses the host name in a broker's principal. The host that the client was given comes first,
 * because that name does not depend on DNS. If the KDC has no ticket for it, Kafka's rules apply:
 * an IP address stands for the name from its reverse lookup, and so does an alias if the client
 * asks for canonical names. Thread-safe.
 */
final class KerberosHosts {
  private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|.*:.*");
  private static final int MAX_REMEMBERED = 1_000;

  private record Broker(String host, String address) {}

  private final boolean resolvesAliases;
  private final UnaryOperator<String> reverseLookup;

  /** With the name that has worked, a login can use its ticket while the KDC or DNS is down. */
  private final Map<Broker, String> remembered = new ConcurrentHashMap<>();

  KerberosHosts(boolean resolvesAliases) {
    this(resolvesAliases, KerberosHosts::canonicalName);
  }

  KerberosHosts(boolean resolvesAliases, UnaryOperator<String> reverseLookup) {
    this.resolvesAliases = resolvesAliases;
    this.reverseLookup = reverseLookup;
  }

  /**
   * Gets a ticket for one of a broker's names. Blocks for DNS.
   *
   * @param address the IP address of the connection, since an alias can stand for several brokers
   * @param ticketFor throws a {@link LoginFailure} if there is no ticket for a name
   */
  <T> T ticket(String host, String address, Function<String, T> ticketFor) {
    Broker broker = new Broker(host, address);
    String first = remembered.getOrDefault(broker, host);
    try {
      return ticketFor.apply(first);
    } catch (LoginFailure failure) {
      if (failure.isTemporary() || !(resolvesAliases || IP_ADDRESS.matcher(host).matches())) {
        throw failure;
      }
      remembered.remove(broker);
      String name = reverseLookup.apply(address);
      if (name.equals(first) || IP_ADDRESS.matcher(name).matches()) {
        throw failure;
      }
      T ticket = ticketFor.apply(name);
      if (remembered.size() >= MAX_REMEMBERED) {
        forget();
      }
      remembered.put(broker, name);
      return ticket;
    }
  }

  /** Forgets the names, since an address may belong to another broker by now. */
  void forget() {
    remembered.clear();
  }

  private static String canonicalName(String address) {
    try {
      return InetAddress.getByName(address).getCanonicalHostName();
    } catch (UnknownHostException e) {
      return address;
    }
  }
}
