package io.millrace.server.network;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.codec.FrameLimits;
import io.millrace.protocol.codec.MalformedMessageException;
import io.millrace.protocol.codec.WireReader;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The ApiVersions request with which Millrace's clients and brokers begin a connection. */
record OwnGreeting(RequestHeader header, ApiVersionsRequest request) {
  private static final short FIRST_WITH_SOFTWARE = 3;
  private static final int MAX_BYTES = 16 << 10;
  private static final ApiKey API = ApiKey.API_VERSIONS;

  /** Null for any other frame. The frame is not consumed. */
  static @Nullable OwnGreeting read(ByteBuf frame) {
    int start = frame.readerIndex();
    int bytes = frame.readableBytes();
    if (bytes < 2 * Short.BYTES || bytes > MAX_BYTES || frame.getShort(start) != API.id()) {
      return null;
    }
    short version = frame.getShort(start + Short.BYTES);
    if (version < FIRST_WITH_SOFTWARE || version > API.highestVersion()) {
      return null;
    }
    try {
      WireReader in = new WireReader(frame.duplicate(), FrameLimits.DEFAULT);
      RequestHeader header = RequestHeader.read(in, API.requestHeaderVersion(version));
      ApiVersionsRequest request = ApiVersionsRequest.read(in, version);
      return ClientSoftware.named(request.clientSoftwareName()) == ClientSoftware.MILLRACE
          ? new OwnGreeting(header, request)
          : null;
    } catch (MalformedMessageException e) {
      return null;
    }
  }

  /** Only brokers name the cluster that they expect. This is a claim, and no proof. */
  boolean isFromBrokerOf(String clusterId) {
    return clusterId.equals(request.clusterId());
  }
}
