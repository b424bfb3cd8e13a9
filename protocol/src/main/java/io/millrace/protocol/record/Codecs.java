package io.millrace.protocol.record;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The JDK's gzip codec, and helpers shared by all codecs. */
final class Codecs {

  private static final int BUFFER_BYTES = 8 * 1024;

  private Codecs() {}

  static OutputStream gzipOutput(OutputStream out, int level) throws IOException {
    return new LevelledGzip(uncloseable(out), level);
  }

  static InputStream gzipInput(InputStream in) throws IOException {
    return new GZIPInputStream(in, BUFFER_BYTES);
  }

  /**
   * The codecs' streams finish their frame in {@code close}, which must not close the underlying
   * stream.
   */
  static OutputStream uncloseable(OutputStream out) {
    return new FilterOutputStream(out) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
      }

      @Override
      public void close() {}
    };
  }

  private static final class LevelledGzip extends GZIPOutputStream {
    LevelledGzip(OutputStream out, int level) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(level);
    }
  }
}
