package io.millrace.protocol.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.security.MessageDigest;
import java.security.SecureRandom;

/**
 * A random secret with which a broker recognizes its own connections, such as those for transaction
 * markers. So a single node needs no login or certificate for itself. The secret is sent before the
 * first request, and only to an address of this machine. Immutable.
 */
public final class SelfPass {
  static final int LENGTH = 33;

  /** Cannot be the start of a frame or a TLS record. */
  static final byte FIRST_BYTE = (byte) 0xa7;

  private final int nodeId;
  private final byte[] secret = new byte[LENGTH];

  public SelfPass(int nodeId) {
    this.nodeId = nodeId;
    new SecureRandom().nextBytes(secret);
    secret[0] = FIRST_BYTE;
  }

  /** Makes a new connection send the secret before anything else. */
  public void show(Channel channel) {
    channel
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                ctx.write(Unpooled.wrappedBuffer(secret));
                ctx.write(message, promise);
                ctx.pipeline().remove(this);
              }
            });
  }

  int nodeId() {
    return nodeId;
  }

  /** Reads {@link #LENGTH} bytes and compares them with the secret. */
  boolean matches(ByteBuf in) {
    return MessageDigest.isEqual(secret, ByteBufUtil.getBytes(in.readSlice(LENGTH)));
  }
}
