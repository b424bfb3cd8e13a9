package io.millrace.server.identity;

import io.millrace.concurrent.Clock;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes logins, refusals and changes to the logger {@value #LOGGER}, one line of {@code key=value}
 * each. Callers pass no secrets. Any thread.
 *
 * <p>Every change is written. Clients can cause the other events as often as they like, so each
 * kind has a limit per minute.
 */
public final class AuditLog {
  public static final String LOGGER = "io.millrace.audit";

  static final int MAX_LINES_PER_MINUTE = 1_000;

  private static final int MAX_VALUE_LENGTH = 1_000;
  private static final Logger LOG = LoggerFactory.getLogger(LOGGER);

  private final Clock clock;
  private final Limit logins = new Limit(false);
  private final Limit failures = new Limit(true);
  private final Limit refusals = new Limit(false);

  public AuditLog(Clock clock) {
    this.clock = clock;
  }

  /**
   * @param mechanism a SASL mechanism, or {@code TLS} for a client certificate
   */
  public void loggedIn(Identity who, String mechanism) {
    logins.write("event=login" + fields(who) + field("mechanism", mechanism));
  }

  /**
   * @param user the name that the client claimed, if it got that far
   */
  public void loginFailed(
      InetAddress address, String mechanism, @Nullable String user, String reason) {
    failures.write(
        "event=login-failed"
            + (user == null ? "" : field("user", user))
            + field("address", address.getHostAddress())
            + field("mechanism", mechanism)
            + field("reason", reason));
  }

  /** A request needed a permission that its client does not have. */
  public void refused(Identity who, String request, String operation, String resource) {
    refusals.write(
        "event=refused"
            + fields(who)
            + field("request", request)
            + field("operation", operation)
            + field("resource", resource));
  }

  /** A request changed permissions, credentials, quotas or a configuration. */
  public void changed(Identity who, String request, String what) {
    LOG.info("event=changed{}{}{}", fields(who), field("request", request), field("change", what));
  }

  private static String fields(Identity who) {
    return field("principal", who.principal().toString())
        + (who.byToken() ? " token=true" : "")
        + field("address", who.address().getHostAddress());
  }

  /** Clients choose most values. Quotes and escapes keep them from forging fields or lines. */
  private static String field(String key, String value) {
    StringBuilder text = new StringBuilder();
    boolean quoted = value.isEmpty();
    for (int i = 0; i < Math.min(value.length(), MAX_VALUE_LENGTH); i++) {
      char c = value.charAt(i);
      boolean escaped = c == '"' || c == '\\';
      boolean invisible = c != ' ' && (Character.isISOControl(c) || Character.isWhitespace(c));
      quoted |= escaped || invisible || c == ' ' || c == '=';
      if (invisible) {
        text.append(String.format("\\u%04x", (int) c));
      } else {
        text.append(escaped ? "\\" : "").append(c);
      }
    }
    text.append(value.length() > MAX_VALUE_LENGTH ? "..." : "");
    return " " + key + "=" + (quoted ? "\"" + text + "\"" : text.toString());
  }

  /** The lines of one kind of event. The first line after a gap says how many were dropped. */
  private final class Limit {
    private final boolean repeats;
    private final Set<String> seen = new HashSet<>();
    private long minuteStartNanos;
    private int written;
    private long dropped;

    /**
     * @param repeats whether an identical line is written again within a minute
     */
    Limit(boolean repeats) {
      this.repeats = repeats;
    }

    synchronized void write(String line) {
      long now = clock.monotonicNanos();
      if (written == 0 || now - minuteStartNanos >= TimeUnit.MINUTES.toNanos(1)) {
        minuteStartNanos = now;
        written = 0;
        seen.clear();
      }
      if (written == MAX_LINES_PER_MINUTE) {
        dropped++;
      } else if (repeats || seen.add(line)) {
        written++;
        LOG.info("{}{}", line, dropped == 0 ? "" : " dropped-before=" + dropped);
        dropped = 0;
      }
    }
  }
}
