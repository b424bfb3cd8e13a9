package io.millrace.tools.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;

/** Recognizes that the reader of the output has ended, as in {@code consume | head}. */
public final class BrokenPipe {
  private BrokenPipe() {}

  /**
   * Java reports no error number, and the text depends on the locale. So this breaks a pipe too.
   */
  public static boolean caused(IOException failure) {
    try {
      Pipe pipe = Pipe.open();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        pipe.source().close();
        sink.write(ByteBuffer.allocate(1));
      } catch (IOException broken) {
        return failure.getMessage() != null && failure.getMessage().equals(broken.getMessage());
      }
    } catch (IOException noPipe) {
      failure.addSuppressed(noPipe);
    }
    return false;
  }
}
