package io.millrace.server.handler;

import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.server.network.RequestContext;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client as which a broker produces dead letters. Their queue has already accepted the
 * messages, so the dead-letter topic does not check their size or their headers again.
 */
public final class DeadLetterClient {
  private static final Pattern ID = Pattern.compile("broker-(\\d{1,10})-dead-letters");

  private DeadLetterClient() {}

  public static String idOf(int broker) {
    return "broker-" + broker + "-dead-letters";
  }

  /** Whether a request has such a client id, and the same proof as the fetch of a follower. */
  public static boolean hasSent(RequestContext context) {
    Matcher id = ID.matcher(String.valueOf(context.clientId()));
    return id.matches()
        && context.peer().mayFetchAs((int) Long.parseLong(id.group(1)))
        && context.permissions().allows(AclOperation.CLUSTER_ACTION, Resource.CLUSTER);
  }
}
