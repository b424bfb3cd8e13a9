package io.millrace.console.access;

import io.millrace.console.http.HttpException;
import io.millrace.console.http.Request;
import io.millrace.server.NodeContext;
import io.millrace.server.config.HttpConfig;
import io.netty.util.NetUtil;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps pages of other sites from using the console through the browser of an operator. Any thread.
 */
public final class SiteRules {
  private final Set<String> hosts = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final NodeContext context;
  private final boolean anyHost;

  public SiteRules(NodeContext context, HttpConfig config, ListenerRules listener) {
    this.context = context;
    hosts.add("localhost");
    hosts.add(Objects.requireNonNull(config.address()).host());
    hosts.addAll(config.allowedHosts());
    context.config().listeners().client().forEach(one -> hosts.add(one.host()));
    context.config().listeners().advertised().values().forEach(one -> hosts.add(one.host()));
    context.config().quorum().voters().forEach(one -> hosts.add(one.host()));
    // A site that points its own name at this node has neither a login nor the certificate.
    this.anyHost = hosts.contains("*") || listener.usesSasl() || listener.usesTls();
  }

  public void check(Request request) {
    String authority = Objects.requireNonNullElse(request.header("Host"), "localhost");
    checkHost(authority.replaceFirst(":\\d{1,5}$", ""));
    boolean reads = request.method().equals("GET");
    boolean followsLink = reads && "navigate".equals(request.header("Sec-Fetch-Mode"));
    if (!followsLink && !isOwnOrigin(request, authority)) {
      throw new HttpException(
          403, "Requests from other sites are refused. A proxy must pass on the Host header.");
    }
    // A form cannot send this type, and a script of another site would have to ask first.
    String type =
        Objects.requireNonNullElse(request.header("Content-Type"), "").split(";", 2)[0].strip();
    if (!reads
        && !request.method().equals("DELETE")
        && !type.equalsIgnoreCase("application/json")) {
      throw new HttpException(
          415, "Send the header Content-Type: application/json, as curl --json does.");
    }
  }

  private void checkHost(String host) {
    if (!anyHost
        && !hosts.contains(host)
        && !NetUtil.isValidIpV4Address(host)
        && !NetUtil.isValidIpV6Address(host)
        && !isRegistered(host)) {
      throw new HttpException(
          403, "'" + host + "' is not a known name of this node. Add it to http.allowed.hosts.");
    }
  }

  /** Without advertised.listeners, a broker registers the name of its machine. */
  private boolean isRegistered(String host) {
    return context
        .running()
        .map(node -> node.image().cluster().broker(context.nodeId()))
        .filter(
            self -> self.endpoints().stream().anyMatch(one -> one.host().equalsIgnoreCase(host)))
        .isPresent();
  }

  /**
   * Browsers send Sec-Fetch-Site only over TLS and to localhost. Other clients send neither header.
   */
  private static boolean isOwnOrigin(Request request, String authority) {
    String site = request.header("Sec-Fetch-Site");
    if (site != null) {
      return site.equals("same-origin") || site.equals("none");
    }
    String origin = request.header("Origin");
    return origin == null
        || origin.equalsIgnoreCase("https://" + authority)
        || (!request.remote().usesTls() && origin.equalsIgnoreCase("http://" + authority));
  }
}
