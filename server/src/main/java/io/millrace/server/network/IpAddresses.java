package io.millrace.server.network;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** Reads IP addresses without asking the DNS. Any thread. */
public final class IpAddresses {
  private IpAddresses() {}

  /** The address as {@link InetAddress#getHostAddress} writes it; null if the text is not one. */
  public static @Nullable String canonical(String text) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(text);
    return address == null ? null : address.getHostAddress();
  }
}
