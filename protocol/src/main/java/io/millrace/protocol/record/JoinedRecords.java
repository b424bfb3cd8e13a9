package io.millrace.protocol.record;

import io.millrace.api.Internal;
import io.millrace.protocol.codec.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Consecutive batches from several buffers or files, which are sent without being copied together.
 *
 * @param parts their references pass to this object
 */
@Internal
public record JoinedRecords(List<Records> parts) implements Records {
  public JoinedRecords {
    parts = List.copyOf(parts);
  }

  @Override
  public int sizeInBytes() {
    return parts.stream().mapToInt(Records::sizeInBytes).sum();
  }

  @Override
  public void writeTo(WireWriter out) {
    parts.forEach(part -> part.writeTo(out));
  }

  @Override
  public MemoryRecords toHeap() {
    ByteBuffer all = ByteBuffer.allocate(sizeInBytes());
    parts.forEach(part -> all.put(part.toHeap().nioBuffer()));
    return MemoryRecords.wrap(all.flip());
  }

  @Override
  public JoinedRecords retain() {
    parts.forEach(Records::retain);
    return this;
  }

  @Override
  public void release() {
    parts.forEach(Records::release);
  }
}
