package io.millrace.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsFailuresTest {
  private static final int BUFFER_BYTES = 1 << 16;

  /** Uses the JDK's engine, because its exceptions change from release to release. */
  @ParameterizedTest
  @CsvSource({"48, unknown_ca", "90, user_canceled"})
  void alertWithoutEncryption_isNamed(byte code, String name) throws Exception {
    SSLEngine server = serverAfterItsHello();
    var alert = ByteBuffer.wrap(new byte[] {21, 3, 3, 0, 2, 2, code});

    Throwable aborted =
        catchThrowable(() -> server.unwrap(alert, ByteBuffer.allocate(BUFFER_BYTES)));

    assertThat(TlsFailures.isRefusal(aborted)).isFalse();
    assertThat(TlsFailures.reason(aborted))
        .isEqualTo("the peer gave up during the handshake, with the alert " + name);
  }

  @Test
  void cipherMismatch_isARefusal() {
    assertThat(TlsFailures.isRefusal(new SSLHandshakeException("no cipher suites in common")))
        .isTrue();
  }

  private static SSLEngine serverAfterItsHello() throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(BUFFER_BYTES);
    client.wrap(ByteBuffer.allocate(0), hello);

    TestAuthority.Issued own = new TestAuthority("ca").issue("CN=node");
    SSLEngine server =
        SslContextBuilder.forServer(own.key(), own.certificate())
            .sslProvider(SslProvider.JDK)
            .build()
            .newEngine(ByteBufAllocator.DEFAULT);
    server.unwrap(hello.flip(), ByteBuffer.allocate(BUFFER_BYTES));
    server.getDelegatedTask().run();
    while (server.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      server.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(BUFFER_BYTES));
    }
    return server;
  }
}
