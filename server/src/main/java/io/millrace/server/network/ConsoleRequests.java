package io.millrace.server.network;

/** Recognizes the requests that the web console sends for its users. */
public final class ConsoleRequests {
  /** The client id for what a user has asked for. */
  public static final String CLIENT_ID = "millrace-console";

  /** The client id for what the console looks up by itself to fill a page. */
  public static final String LOOKUP_CLIENT_ID = "millrace-console-lookup";

  private ConsoleRequests() {}

  /** Any client can claim this, so it is only good for statistics. */
  public static boolean isFromConsole(RequestContext context) {
    return CLIENT_ID.equals(context.clientId()) || LOOKUP_CLIENT_ID.equals(context.clientId());
  }

  /** Only a node or a super user can claim this, because nobody else may act for a user. */
  public static boolean isLookup(RequestContext context) {
    return LOOKUP_CLIENT_ID.equals(context.clientId()) && context.peer().isDelegated();
  }
}
