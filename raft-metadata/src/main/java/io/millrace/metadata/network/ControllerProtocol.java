package io.millrace.metadata.network;

import com.google.protobuf.MessageLite;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of the controller port.
 *
 * <pre>
 *   opener:  "MILLRAC1"  { length:int32  Request }*
 *   voter:               { length:int32  Response }*
 * </pre>
 */
final class ControllerProtocol {

  /** The first bytes of brokers and voters. */
  static final byte[] MAGIC = "MILLRAC1".getBytes(StandardCharsets.US_ASCII);

  /** A longer request closes the connection. Brokers do not send such requests. */
  static final int MAX_REQUEST_BYTES = 8 << 20;

  /** A longer answer or event closes the connection. A command has at most 3 MB. */
  static final int MAX_RESPONSE_BYTES = 32 << 20;

  private static final int KAFKA_HEADER_BYTES = 12;
  private static final short FIRST_WITH_THROTTLE = 1;
  private static final short FIRST_FLEXIBLE = 3;

  private ControllerProtocol() {}

  /**
   * The response to a Kafka client that has mistaken this port for a client port: an unsupported
   * endpoint type. Null if the bytes are not the first request of a client.
   *
   * <pre>
   *   length:int32  ApiVersions:int16  version:int16  correlation:int32  ...
   * </pre>
   */
  static @Nullable ByteBuf answerToClient(ByteBufAllocator allocator, ByteBuf request) {
    int start = request.readerIndex();
    if (!isKafkaGreeting(request)) {
      return null;
    }
    short version = request.getShort(start + 6);
    ByteBuf answer = allocator.buffer();
    answer.writeInt(0).writeInt(request.getInt(start + 8));
    answer.writeShort(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE.code());
    if (version >= FIRST_FLEXIBLE) {
      answer.writeByte(1).writeInt(0).writeByte(0); // no APIs, no throttling, no tags
    } else {
      answer.writeInt(0);
      if (version >= FIRST_WITH_THROTTLE) {
        answer.writeInt(0);
      }
    }
    return answer.setInt(0, answer.readableBytes() - 4);
  }

  /** Whether the bytes begin with the header of ApiVersions, the first request of a client. */
  static boolean isKafkaGreeting(ByteBuf in) {
    return in.readableBytes() >= KAFKA_HEADER_BYTES
        && in.getShort(in.readerIndex() + 4) == ApiKey.API_VERSIONS.id();
  }

  /** A client can send the length of its request first. Its first byte is 0. */
  static boolean mayBecomeKafkaGreeting(ByteBuf in) {
    return in.readableBytes() < KAFKA_HEADER_BYTES && in.getByte(in.readerIndex()) == 0;
  }

  static ByteBuf frame(ByteBufAllocator allocator, MessageLite message) {
    byte[] bytes = message.toByteArray();
    return allocator.buffer(4 + bytes.length).writeInt(bytes.length).writeBytes(bytes);
  }
}
