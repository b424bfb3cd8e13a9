package io.millrace.client.consumer;

import io.millrace.api.Internal;
import io.millrace.client.OutageException;
import io.millrace.client.RecordReadException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;

/** Distinguishes outages of other services from failures that the record may have caused. */
@Internal
public final class Outages {
  /** Causes can form a cycle. */
  private static final int MAX_CAUSES = 32;

  private Outages() {}

  /**
   * Whether another service is at fault. A failure to connect counts only for a deserializer,
   * because a handler may have taken the address from the record.
   */
  public static boolean isOutage(Throwable failure) {
    return hasCause(failure, Outages::isMarked)
        || (failure instanceof RecordReadException && hasCause(failure, Outages::isOfTheNetwork));
  }

  /** Whether the exception or one of its causes passes the test. */
  static boolean hasCause(Throwable failure, Predicate<Throwable> test) {
    Throwable cause = failure;
    for (int i = 0; cause != null && i < MAX_CAUSES; i++) {
      if (test.test(cause)) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }

  private static boolean isMarked(Throwable failure) {
    return failure instanceof OutageException
        || Arrays.stream(failure.getSuppressed()).anyMatch(OutageException.class::isInstance);
  }

  /**
   * Whether a connection has failed. Other {@code IOException}s do not count, because parsers throw
   * them for bad data.
   */
  private static boolean isOfTheNetwork(Throwable failure) {
    return failure instanceof SocketException
        || failure instanceof SocketTimeoutException
        || failure instanceof UnknownHostException
        || failure instanceof SSLException
        // By name, because the client does not need the module java.net.http.
        || failure.getClass().getName().startsWith("java.net.http.");
  }
}
