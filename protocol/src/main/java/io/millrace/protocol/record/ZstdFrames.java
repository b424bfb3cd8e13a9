package io.millrace.protocol.record;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** zstd frames, one after another. Loads the native library when first used. */
final class ZstdFrames {

  /**
   * The window that the zstd tool uses at its highest level. A frame that needs more memory is
   * rejected.
   */
  private static final int MAX_WINDOW_LOG = 27;

  private ZstdFrames() {}

  static OutputStream output(OutputStream out, int level) throws IOException {
    return new ZstdOutputStreamNoFinalizer(
        Codecs.uncloseable(out), RecyclingBufferPool.INSTANCE, level);
  }

  /**
   * Compresses in one call. That is faster than a stream, because zstd sizes its tables for the
   * input and does not copy it.
   */
  static void compressTo(GrowingBytes out, byte[] in, int offset, int length, int level) {
    byte[] frame = new byte[Math.toIntExact(Zstd.compressBound(length))];
    out.write(
        frame, 0, (int) Zstd.compressByteArray(frame, 0, frame.length, in, offset, length, level));
  }

  /**
   * Decompresses into an empty buffer in one call. Returns false if that fails, and the caller then
   * falls back to a stream, which reports any corruption.
   */
  static boolean tryDecompressTo(GrowingBytes out, ByteBuffer in) {
    if (!in.hasArray()) {
      return false;
    }
    try {
      out.skip(
          (int)
              Zstd.decompressByteArray(
                  out.array(),
                  0,
                  out.array().length,
                  in.array(),
                  in.arrayOffset() + in.position(),
                  in.remaining()));
      return true;
    } catch (ZstdException tooLargeOrCorrupt) {
      return false;
    }
  }

  static InputStream input(InputStream in) throws IOException {
    return new ZstdInputStreamNoFinalizer(in, RecyclingBufferPool.INSTANCE)
        .setLongMax(MAX_WINDOW_LOG);
  }
}
