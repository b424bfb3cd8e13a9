package io.millrace.protocol.acl;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The host of an ACL: {@code *}, an IP address, or a range like {@code 10.0.0.0/8}. Names are never
 * resolved.
 */
public final class Hosts {
  public static final String EVERY_HOST = "*";

  private Hosts() {}

  /** Whether any client can match it. A host name cannot. */
  public static boolean isValid(String host) {
    return host.equals(EVERY_HOST) || Range.parse(host) != null;
  }

  static boolean matches(String host, InetAddress client) {
    if (host.equals(EVERY_HOST)) {
      return true;
    }
    Range range = Range.parse(host);
    return range != null && range.contains(client);
  }

  private record Range(InetAddress network, int bits) {
    static @Nullable Range parse(String text) {
      int slash = text.indexOf('/');
      InetAddress network =
          NetUtil.createInetAddressFromIpAddressString(slash < 0 ? text : text.substring(0, slash));
      if (network == null) {
        return null;
      }
      int most = network.getAddress().length * Byte.SIZE;
      try {
        int bits = slash < 0 ? most : Integer.parseInt(text.substring(slash + 1));
        return bits < 0 || bits > most ? null : new Range(network, bits);
      } catch (NumberFormatException malformed) {
        return null;
      }
    }

    boolean contains(InetAddress client) {
      byte[] expected = network.getAddress();
      byte[] actual = client.getAddress();
      if (expected.length != actual.length) {
        return false;
      }
      int first = Arrays.mismatch(expected, actual);
      if (first < 0) {
        return true;
      }
      int difference = (expected[first] ^ actual[first]) << (Integer.SIZE - Byte.SIZE);
      return first * Byte.SIZE + Integer.numberOfLeadingZeros(difference) >= bits;
    }
  }
}
