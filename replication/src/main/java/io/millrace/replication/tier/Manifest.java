package io.millrace.replication.tier;

import io.millrace.log.AbortedTransaction;
import io.millrace.metadata.image.RemoteLog;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/** One version of the list of a partition's uploaded segments. They never overlap. Immutable. */
public final class Manifest {
  static final Manifest EMPTY = new Manifest("", -1, -1, List.of(), EndState.EMPTY);

  private final String name;
  private final int leaderEpoch;
  private final long startOffset;
  private final List<Extent> extents;
  private final EndState end;

  Manifest(String name, int leaderEpoch, long startOffset, List<Extent> extents, EndState end) {
    this.name = name;
    this.leaderEpoch = leaderEpoch;
    this.startOffset = startOffset;
    this.extents = List.copyOf(extents);
    this.end = end;
  }

  /** What the metadata say about the partition once this manifest is committed. */
  public RemoteLog pointer() {
    return new RemoteLog(
        RemoteObjects.sequenceOf(name),
        name,
        startOffset,
        end.offset(),
        end.lastEpoch(),
        Extent.bytesOf(extents));
  }

  /** The epoch of the leader that wrote it. No record has a later one. */
  public int leaderEpoch() {
    return leaderEpoch;
  }

  public long startOffset() {
    return startOffset;
  }

  /** Where a partition that is restored from this manifest continues. */
  public long endOffset() {
    return Math.max(startOffset, end.offset());
  }

  /** The largest producer id that was ever uploaded, or -1. */
  public long maxProducerId() {
    return end.maxProducerId();
  }

  /** The largest timestamp of its records, or -1. */
  public long maxTimestamp() {
    return extents.stream().mapToLong(Extent::maxTimestamp).max().orElse(-1);
  }

  /** The offset before which the lost end of the partition has taken no transaction with it. */
  public long stableOffset() {
    return end.cutOff().stream()
        .filter(transaction -> transaction.lastOffset() == end.offset())
        .mapToLong(AbortedTransaction::firstOffset)
        .min()
        .orElse(endOffset());
  }

  /** A draft for the next manifest, in which these transactions count as aborted. */
  Manifest withCutOff(List<AbortedTransaction> transactions) {
    return new Manifest(name, leaderEpoch, startOffset, extents, end.withCutOff(transactions));
  }

  String name() {
    return name;
  }

  List<Extent> extents() {
    return extents;
  }

  EndState end() {
    return end;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(name);
    out.writeInt(leaderEpoch);
    out.writeLong(startOffset);
    Extent.writeAll(extents, out);
    end.write(out);
  }

  static Manifest read(DataInputStream in) throws IOException {
    return new Manifest(
        in.readUTF(), in.readInt(), in.readLong(), Extent.readAll(in), EndState.read(in));
  }
}
