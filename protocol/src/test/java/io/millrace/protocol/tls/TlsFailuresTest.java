package io.millrace.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class TlsFailuresTest {
  @Test
  void abortedHandshake_isNotReportedAsACipherMismatch() {
    var aborted =
        new SSLHandshakeException(
            "Insufficient buffer remaining for AEAD cipher fragment (2). Needs to be more than tag size (16)");

    assertThat(TlsFailures.isRefusal(aborted)).isFalse();
    assertThat(TlsFailures.reason(aborted)).isEqualTo("the peer gave up during the handshake");
    assertThat(TlsFailures.isRefusal(new SSLHandshakeException("no cipher suites in common")))
        .isTrue();
  }
}
