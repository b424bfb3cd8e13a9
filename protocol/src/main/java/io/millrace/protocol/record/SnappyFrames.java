package io.millrace.protocol.record;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyOutputStream;

/**
 * Snappy in the framing that Kafka's Java client and other clients use:
 *
 * <pre>
 *   0x82 'S' 'N' 'A' 'P' 'P' 'Y' 0x00 | int version = 1 | int compatible = 1 | { int length | snappy block } ...
 * </pre>
 *
 * <p>Some clients send one bare block without the frame; that is read too. Reading does not use the
 * library's stream, so that a block's memory is bounded by its maximum possible expansion, not by
 * its declared size.
 */
final class SnappyFrames {

  private static final byte[] MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
  private static final int FRAME_HEADER_BYTES = 16;

  /** The maximum expansion: no element of the format produces more than 64 bytes from 3. */
  private static final int MAX_RATIO = 22;

  private SnappyFrames() {}

  static OutputStream output(OutputStream out) {
    return new SnappyOutputStream(Codecs.uncloseable(out));
  }

  static InputStream input(ByteBuffer in) {
    return new BlockInput(in, false);
  }

  /** Fails at a second frame, and at what Kafka's Java client cannot read. */
  static InputStream singleFrameInput(ByteBuffer in) {
    return new BlockInput(in.slice(), true);
  }

  private static boolean startsFrame(ByteBuffer in) {
    if (in.remaining() < FRAME_HEADER_BYTES) {
      return false;
    }
    for (int i = 0; i < MAGIC.length; i++) {
      if (in.get(in.position() + i) != MAGIC[i]) {
        return false;
      }
    }
    return true;
  }

  private static final class BlockInput extends BlockInputStream {
    private final ByteBuffer in;
    private final boolean framed;
    private final boolean singleFrame;
    private byte[] compressed = new byte[0];

    BlockInput(ByteBuffer in, boolean singleFrame) {
      this.singleFrame = singleFrame;
      this.in = in;
      this.framed = startsFrame(in);
    }

    @Override
    boolean nextBlock() throws IOException {
      do {
        while (framed && startsFrame(in)) {
          if (singleFrame && in.position() > 0) {
            throw new IOException(
                in.remaining() + " bytes follow the first frame; put all records into one frame");
          }
          in.position(in.position() + FRAME_HEADER_BYTES);
        }
        if (!in.hasRemaining()) {
          return false;
        }
        int length = in.remaining();
        if (framed) {
          if (length < Integer.BYTES) {
            throw new IOException("snappy block length is cut short");
          }
          length = in.getInt();
          if (length < (singleFrame ? 1 : 0) || length > in.remaining()) {
            throw new IOException(
                "snappy block claims " + length + " bytes, " + in.remaining() + " left");
          }
        }
        decompress(length);
      } while (limit == 0);
      return true;
    }

    private void decompress(int length) throws IOException {
      if (compressed.length < length) {
        compressed = new byte[length];
      }
      in.get(compressed, 0, length);
      int size = length == 0 ? 0 : Snappy.uncompressedLength(compressed, 0, length);
      if (size < 0 || size > (long) length * MAX_RATIO) {
        throw new IOException(
            "snappy block of "
                + length
                + " bytes claims to decompress to "
                + Integer.toUnsignedString(size));
      }
      if (block.length < size) {
        block = Arrays.copyOf(block, size);
      }
      limit = size == 0 ? 0 : Snappy.uncompress(compressed, 0, length, block, 0);
    }
  }
}
