package io.millrace.metadata.network;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Forwards everything between two connections. Each connection is read only while the other can be
 * written, so that a slow peer does not fill the memory. Both run on the same loop.
 *
 * <p>Confined to the channels' loop.
 */
final class Splice extends ChannelInboundHandlerAdapter {

  private final Deque<Object> early = new ArrayDeque<>();
  private @Nullable Channel other;

  /** Connects the channel of the context with a new connection to the target. */
  static void join(ChannelHandlerContext ctx, ControllerNetwork network, InetSocketAddress target) {
    Channel incoming = ctx.channel();
    incoming.config().setAutoRead(false);
    Splice incomingEnd = new Splice();
    Splice outgoingEnd = new Splice();
    outgoingEnd.other = incoming;
    ctx.pipeline().addLast(incomingEnd);
    new Bootstrap()
        .group(incoming.eventLoop())
        .channel(network.loops().channelType())
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 2_000)
        .handler(outgoingEnd)
        .connect(target)
        .addListener(
            (ChannelFutureListener)
                done -> {
                  if (done.isSuccess() && incoming.isActive()) {
                    SocketAddress from = done.channel().localAddress();
                    network.raftAccess().relayOpened(from);
                    done.channel()
                        .closeFuture()
                        .addListener(closed -> network.raftAccess().relayClosed(from));
                    incomingEnd.connected(done.channel());
                    incoming.config().setAutoRead(true);
                  } else {
                    done.channel().close();
                    incomingEnd.dropEarly();
                    incoming.close();
                  }
                });
  }

  private void connected(Channel channel) {
    other = channel;
    while (!early.isEmpty()) {
      channel.write(early.remove());
    }
    channel.flush();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (other == null) {
      early.add(message);
    } else {
      other.write(message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (other != null) {
      other.flush();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (other != null) {
      other.config().setAutoRead(ctx.channel().isWritable());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    dropEarly();
    if (other != null) {
      other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  @SuppressWarnings("deprecation") // deprecated in ChannelHandler, but still an inbound event
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }

  private void dropEarly() {
    early.forEach(ReferenceCountUtil::release);
    early.clear();
  }
}
