package io.millrace.protocol.network;

import io.millrace.protocol.SoftwareVersion;
import io.millrace.protocol.codec.FrameLimits;
import io.millrace.protocol.security.SecuritySettings;
import java.time.Duration;

/**
 * Settings for outgoing connections.
 *
 * @param clientId the client's name in the logs and quotas of the peer
 * @param connectTimeout for the TCP connection and for the negotiation of versions, each
 * @param maxInFlight requests without an answer; a further one fails at once
 * @param limits for responses
 * @param shareFrames true: the records of an answer are slices of pooled network memory, and the
 *     receiver of the answer releases it with {@code Message.release()}, once. False: answers are
 *     copied to the heap as they arrive, and releasing them is not needed
 * @param softwareName the client software name sent in ApiVersions
 */
public record ConnectionConfig(
    String clientId,
    Duration connectTimeout,
    int maxInFlight,
    FrameLimits limits,
    boolean shareFrames,
    String softwareName,
    String softwareVersion,
    ConnectionSecurity security) {

  public ConnectionConfig {
    if (maxInFlight < 1) {
      throw new IllegalArgumentException("maxInFlight " + maxInFlight + " must be at least 1");
    }
  }

  /** Without TLS or a login. */
  public ConnectionConfig(
      String clientId,
      Duration connectTimeout,
      int maxInFlight,
      FrameLimits limits,
      boolean shareFrames,
      String softwareName,
      String softwareVersion) {
    this(
        clientId,
        connectTimeout,
        maxInFlight,
        limits,
        shareFrames,
        softwareName,
        softwareVersion,
        ConnectionSecurity.NONE);
  }

  /**
   * Ten seconds, five requests in flight, frames as large as Kafka's brokers send, no frames
   * shared.
   */
  public static ConnectionConfig withClientId(String clientId) {
    return new ConnectionConfig(
        clientId,
        Duration.ofSeconds(10),
        5,
        FrameLimits.DEFAULT.withMaxFrameBytes(Integer.MAX_VALUE - 8),
        false,
        "millrace",
        SoftwareVersion.CURRENT);
  }

  public ConnectionConfig withConnectTimeout(Duration timeout) {
    return new ConnectionConfig(
        clientId,
        timeout,
        maxInFlight,
        limits,
        shareFrames,
        softwareName,
        softwareVersion,
        security);
  }

  public ConnectionConfig withMaxInFlight(int requests) {
    return new ConnectionConfig(
        clientId,
        connectTimeout,
        requests,
        limits,
        shareFrames,
        softwareName,
        softwareVersion,
        security);
  }

  public ConnectionConfig withLimits(FrameLimits frameLimits) {
    return new ConnectionConfig(
        clientId,
        connectTimeout,
        maxInFlight,
        frameLimits,
        shareFrames,
        softwareName,
        softwareVersion,
        security);
  }

  public ConnectionConfig withSharedFrames() {
    return new ConnectionConfig(
        clientId,
        connectTimeout,
        maxInFlight,
        limits,
        true,
        softwareName,
        softwareVersion,
        security);
  }

  /** See {@link ConnectionSecurity#of}. */
  public ConnectionConfig withSecurity(SecuritySettings settings) {
    return withSecurity(ConnectionSecurity.of(settings));
  }

  public ConnectionConfig withSecurity(ConnectionSecurity newSecurity) {
    return new ConnectionConfig(
        clientId,
        connectTimeout,
        maxInFlight,
        limits,
        shareFrames,
        softwareName,
        softwareVersion,
        newSecurity);
  }
}
