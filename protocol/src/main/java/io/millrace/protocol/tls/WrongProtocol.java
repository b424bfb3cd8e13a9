package io.millrace.protocol.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * Recognizes a peer that uses TLS on a plain port or the reverse, and answers so that it can tell.
 */
public final class WrongProtocol {
  private static final byte ALERT = 0x15;
  private static final byte HANDSHAKE = 0x16;

  /** A TLS record with the fatal alert {@code unexpected_message}. */
  private static final byte[] UNEXPECTED_MESSAGE = {ALERT, 3, 3, 0, 2, 2, 10};

  private WrongProtocol() {}

  /**
   * Whether the readable bytes begin like a TLS record. As the length of a frame, they would be
   * over 350 MB.
   */
  public static boolean isTls(ByteBuf in) {
    byte type = in.getByte(in.readerIndex());
    return type == HANDSHAKE || type == ALERT;
  }

  /** Any bytes that are not TLS make a client fail at once, instead of retrying. */
  public static ByteBuf answerToTls() {
    return Unpooled.copiedBuffer("This port does not use TLS.\r\n", StandardCharsets.US_ASCII);
  }

  /**
   * Only our own client gets an alert; it identifies itself in its first request. Kafka's Java
   * client would read the alert as a length and run out of memory (KAFKA-4090).
   */
  static ByteBuf answerToPlain(ByteBuf request) {
    // The name is preceded by its length plus one, which is 9, the ASCII code of a tab.
    return request.toString(StandardCharsets.ISO_8859_1).contains("\tmillrace")
        ? Unpooled.wrappedBuffer(UNEXPECTED_MESSAGE)
        : Unpooled.EMPTY_BUFFER;
  }
}
