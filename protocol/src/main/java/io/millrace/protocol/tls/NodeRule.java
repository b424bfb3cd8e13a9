package io.millrace.protocol.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Decides which trusted certificates belong to nodes of this cluster. The same authority may also
 * sign those of clients and of other clusters.
 *
 * <p>If this node's certificate has the URI {@code millrace://CLUSTER/node/ID} as an alternative
 * name, its peers need one with the same cluster. Otherwise they need the same subject as this
 * node, or that of a super user, as in Kafka.
 */
public record NodeRule(int ownId, Predicate<X500Principal> isSuperUser) {
  /** The id of a node whose certificate has none. It may act as any node. */
  public static final int ANY_NODE = Integer.MAX_VALUE;

  private static final int URI_NAME = 6; // RFC 5280, GeneralName
  private static final Pattern NODE_URI = Pattern.compile("millrace://([^/]+)/node/(\\d{1,10})");

  private record Name(String cluster, int id) {}

  /** Whether a peer that has proven to be one node may use the id of another. */
  public static boolean mayActAs(int proven, int claimed) {
    return proven == ANY_NODE || proven == claimed;
  }

  /**
   * The id of the node that a certificate belongs to, or {@link #ANY_NODE}.
   *
   * @throws CertificateException if it belongs to no node of this cluster
   */
  int nodeOf(X509Certificate peer, X509Certificate own) throws CertificateException {
    Name ours = nameOf(own);
    if (ours == null) {
      X500Principal subject = peer.getSubjectX500Principal();
      // Some authorities leave all subjects empty.
      boolean sameSubject =
          subject.equals(own.getSubjectX500Principal()) && !subject.getName().isEmpty();
      if (peer.equals(own) || sameSubject || isSuperUser.test(subject)) {
        return ANY_NODE;
      }
      throw new CertificateException(
          PeerCheck.describe(peer)
              + " does not belong to a known node. If it is one, add its principal to super.users");
    }
    Name theirs = nameOf(peer);
    if (theirs == null) {
      throw new CertificateException(
          PeerCheck.describe(peer)
              + " does not belong to a node: it lacks the name millrace://"
              + ours.cluster
              + "/node/ID");
    }
    if (!theirs.cluster.equals(ours.cluster)) {
      throw new CertificateException(
          PeerCheck.describe(peer)
              + " belongs to cluster "
              + theirs.cluster
              + ", and this node to "
              + ours.cluster);
    }
    return theirs.id;
  }

  /** Rejects credentials that the other nodes would not accept from this node. */
  void checkOwn(Credentials own) throws CertificateException {
    X509Certificate[] chain = own.requiredKeys().chain().toArray(X509Certificate[]::new);
    own.peers().checkServerTrusted(chain, PeerCheck.ANY_KEY_EXCHANGE);
    own.peers().checkClientTrusted(chain, PeerCheck.ANY_KEY_EXCHANGE);
    int id = nodeOf(chain[0], chain[0]);
    if (!mayActAs(id, ownId)) {
      throw new CertificateException(
          PeerCheck.describe(chain[0]) + " belongs to node " + id + ", but node.id is " + ownId);
    }
  }

  private static @Nullable Name nameOf(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    if (names == null) {
      return null;
    }
    for (List<?> name : names) {
      Matcher uri = NODE_URI.matcher(String.valueOf(name.get(1)));
      if (name.get(0).equals(URI_NAME)
          && uri.matches()
          && Long.parseLong(uri.group(2)) < ANY_NODE) {
        return new Name(uri.group(1), Integer.parseInt(uri.group(2)));
      }
    }
    return null;
  }
}
