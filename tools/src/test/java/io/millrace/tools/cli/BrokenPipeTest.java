package io.millrace.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import org.junit.jupiter.api.Test;

class BrokenPipeTest {
  @Test
  void closedReader_isDistinguishedFromOtherErrors() throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().close();

    try (Pipe.SinkChannel sink = pipe.sink()) {
      assertThatThrownBy(() -> sink.write(ByteBuffer.allocate(1)))
          .matches(failure -> BrokenPipe.caused((IOException) failure));
    }
    assertThat(BrokenPipe.caused(new IOException("No space left on device"))).isFalse();
  }
}
