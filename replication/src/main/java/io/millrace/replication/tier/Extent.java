package io.millrace.replication.tier;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * An entry of a manifest: one uploaded segment, or a page that lists many.
 *
 * @param maxTimestamp the largest timestamp of its records, or -1
 * @param newestMs the time of its newest record, for the purpose of retention
 */
record Extent(
    String name,
    boolean isPage,
    long baseOffset,
    long endOffset,
    long bytes,
    long maxTimestamp,
    long newestMs) {

  static Extent pageOf(String name, List<Extent> segments) {
    return new Extent(
        name,
        true,
        segments.get(0).baseOffset,
        segments.get(segments.size() - 1).endOffset,
        bytesOf(segments),
        segments.stream().mapToLong(Extent::maxTimestamp).max().orElseThrow(),
        segments.stream().mapToLong(Extent::newestMs).max().orElseThrow());
  }

  static long bytesOf(List<Extent> extents) {
    return extents.stream().mapToLong(Extent::bytes).sum();
  }

  /** The extents of a sorted list that end after an offset. */
  static List<Extent> from(List<Extent> extents, long offset) {
    int first = 0;
    while (first < extents.size() && extents.get(first).endOffset <= offset) {
      first++;
    }
    return extents.subList(first, extents.size());
  }

  static void writeAll(List<Extent> extents, DataOutputStream out) throws IOException {
    ObjectFormat.writeList(extents, out, Extent::write);
  }

  static List<Extent> readAll(DataInputStream in) throws IOException {
    return ObjectFormat.readList(in, Extent::read);
  }

  private void write(DataOutputStream out) throws IOException {
    out.writeUTF(name);
    out.writeBoolean(isPage);
    out.writeLong(baseOffset);
    out.writeLong(endOffset);
    out.writeLong(bytes);
    out.writeLong(maxTimestamp);
    out.writeLong(newestMs);
  }

  private static Extent read(DataInputStream in) throws IOException {
    return new Extent(
        in.readUTF(),
        in.readBoolean(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong());
  }
}
