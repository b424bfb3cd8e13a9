package io.millrace.protocol.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Explains why TLS failed. Pure. */
public final class TlsFailures {
  private static final int MAX_LENGTH = 500;
  private static final Pattern EARLY_ALERT = Pattern.compile("plaintext alert .* Alert: (.+)");

  private TlsFailures() {}

  /**
   * Whether one end has refused the other, so that a retry does not help. A broken connection is no
   * refusal.
   */
  public static boolean isRefusal(Throwable failure) {
    if (find(failure, NotSslRecordException.class) != null
        || find(failure, CertificateException.class) != null) {
      return true;
    }
    // In TLS 1.3, a client learns only after its handshake that its certificate was refused.
    return mentions(failure, "certificate|unknown_ca|handshake_failure|protocol|cipher");
  }

  /**
   * The reason in one line. A peer chooses the names in its certificate, so control characters are
   * replaced.
   */
  public static String reason(Throwable failure) {
    if (find(failure, NotSslRecordException.class) != null) {
      return "the peer does not use TLS"; // the exception may quote its bytes, such as a password
    }
    String alert = earlyAlert(failure);
    if (alert != null) {
      return "the peer gave up during the handshake, with the alert " + alert;
    }
    Throwable cause = find(failure, CertificateException.class);
    if (cause == null
        && mentions(failure, "empty client certificate|did_not_return_a_certificate")) {
      return "the peer has no certificate from a trusted authority";
    }
    if (cause == null) {
      cause = Objects.requireNonNullElse(find(failure, SSLException.class), failure);
    }
    String text = String.valueOf(cause.getMessage()).replaceAll("\\p{Cc}", "?");
    return text.substring(0, Math.min(text.length(), MAX_LENGTH));
  }

  /** The reason of a refusal, with what the user of a client should change. */
  public static String advice(Throwable refusal) {
    if (find(refusal, NotSslRecordException.class) != null) {
      return "the broker does not use TLS on this port. Use its TLS port, or set security.protocol to PLAINTEXT or SASL_PLAINTEXT";
    }
    if (find(refusal, CertificateException.class) != null) {
      return reason(refusal);
    }
    return mentions(refusal, "certificate|unknown_ca")
        ? "the broker requires a valid client certificate ("
            + reason(refusal)
            + "). Check "
            + TlsKeys.KEYSTORE
            + "; the broker's log has the reason"
        : "the TLS handshake failed ("
            + reason(refusal)
            + "). Check "
            + TlsKeys.PROTOCOLS
            + ", "
            + TlsKeys.CIPHERS
            + " and "
            + TlsKeys.KEYSTORE;
  }

  /**
   * The name of an alert that the peer has sent before it had the keys, such as {@code unknown_ca}.
   * The JDK reports it as an "Unexpected exception", and names it only in the cause.
   */
  private static @Nullable String earlyAlert(Throwable failure) {
    Throwable cause = find(failure, GeneralSecurityException.class);
    Matcher alert = EARLY_ALERT.matcher(cause == null ? "" : String.valueOf(cause.getMessage()));
    return alert.find() ? alert.group(1) : null;
  }

  /** Neither the JDK nor BoringSSL has exception types for TLS alerts. */
  private static boolean mentions(Throwable failure, String words) {
    Throwable tls = find(failure, SSLException.class);
    return tls != null
        && Pattern.compile(words, Pattern.CASE_INSENSITIVE)
            .matcher(String.valueOf(tls.getMessage()))
            .find();
  }

  private static @Nullable Throwable find(Throwable failure, Class<? extends Throwable> type) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (type.isInstance(cause)) {
        return cause;
      }
    }
    return null;
  }
}
