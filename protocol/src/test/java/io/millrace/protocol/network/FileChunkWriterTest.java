package io.millrace.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.codec.SharedFileRegion;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileChunkWriterTest {
  private static final int SIZE = 10 * FileChunkWriter.CHUNK_BYTES + 7;

  private final byte[] content = new byte[SIZE];
  private final List<Throwable> failures = new ArrayList<>();
  private final ByteBuf sent = Unpooled.buffer();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(new FullSocket(), new FileChunkWriter());
  private FileChannel file;

  @BeforeEach
  void startAResponse(@TempDir Path directory) throws IOException {
    new SplittableRandom(1).nextBytes(content);
    file =
        FileChannel.open(
            Files.write(directory.resolve("log"), content),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    channel
        .writeAndFlush(new SharedFileRegion(file, 3, SIZE - 3))
        .addListener(
            done -> {
              if (!done.isSuccess()) {
                failures.add(done.cause());
              }
            });
  }

  @AfterEach
  void close() throws IOException {
    file.close();
  }

  @Test
  void fileIsRead_onlyAsFastAsTheSocketTakesIt() {
    assertThat(sent.readableBytes()).isEqualTo(FileChunkWriter.CHUNK_BYTES);

    drain();

    assertThat(sent).isEqualTo(Unpooled.wrappedBuffer(content, 3, SIZE - 3));
    assertThat(file.isOpen()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fileThatIsClosedOrTruncated_failsTheWrite(boolean closed) throws IOException {
    if (closed) {
      file.close();
    } else {
      file.truncate(SIZE / 2);
    }

    drain();

    assertThat(failures).singleElement().isInstanceOf(IOException.class);
  }

  private void drain() {
    for (int i = 0; i < 20; i++) {
      channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
      channel.runPendingTasks();
    }
  }

  /** Has no more room after each write. */
  private final class FullSocket extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      sent.writeBytes((ByteBuf) message);
      ReferenceCountUtil.release(message);
      ctx.channel().unsafe().outboundBuffer().setUserDefinedWritability(1, false);
      promise.setSuccess();
    }
  }
}
