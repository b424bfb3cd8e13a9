package io.millrace.metadata.record;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Who asks for a change of the metadata. Requests and the history carry it as {@link #text}.
 *
 * @param origin the address and port of a client, or a part of the cluster, such as {@code
 *     controller}
 * @param clientId null if the client has none
 * @param principal null if the cluster itself acts
 */
public record Actor(String origin, @Nullable String clientId, @Nullable String principal) {
  private static final int MAX_CLIENT_ID_LENGTH = 100;
  private static final Pattern CLIENT =
      Pattern.compile("(\\S+)(?: \\(([^)]*)\\))? as (.+)", Pattern.DOTALL);

  public static Actor parse(String text) {
    Matcher client = CLIENT.matcher(text);
    return client.matches()
        ? new Actor(client.group(1), client.group(2), client.group(3))
        : new Actor(text, null, null);
  }

  /** Like {@code 10.0.0.7:51234 (billing) as User:alice}. */
  public String text() {
    StringBuilder text = new StringBuilder(origin);
    if (clientId != null && !clientId.isEmpty()) {
      // A client chooses its id. It must not forge a principal, or fill the entry of the history.
      String id = clientId.substring(0, Math.min(clientId.length(), MAX_CLIENT_ID_LENGTH));
      text.append(" (").append(id.replace('(', '[').replace(')', ']')).append(')');
    }
    return principal == null ? text.toString() : text + " as " + principal;
  }
}
