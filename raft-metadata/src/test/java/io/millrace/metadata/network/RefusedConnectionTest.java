package io.millrace.metadata.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class RefusedConnectionTest {
  @Test
  void refusal_isRecognizedInAnyLanguage() {
    assertThat(VoterLine.refused(new ConnectException("Verbindungsaufbau abgelehnt"))).isTrue();
    assertThat(VoterLine.refused(new ConnectException("failed with error(-111): abgelehnt")))
        .isTrue();
    assertThat(VoterLine.refused(new ConnectException("failed with error(-1): nicht erlaubt")))
        .isFalse();
    assertThat(VoterLine.refused(new ConnectTimeoutException("refused.example"))).isFalse();
  }
}
