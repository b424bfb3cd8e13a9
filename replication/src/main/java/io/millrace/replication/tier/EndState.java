package io.millrace.replication.tier;

import io.millrace.log.EpochEnd;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a replica needs to continue after the uploaded records without having them.
 *
 * @param epochs where each leader epoch ends among these records, the oldest first
 * @param producers the producer snapshot at the end offset; empty before the first upload
 * @param aborting the producers whose transaction is open at the end and was aborted later. All
 *     others that are open there were committed, because only records below the last stable offset
 *     are uploaded
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record EndState(
    long offset, List<EpochEnd> epochs, byte[] producers, List<Long> aborting, long maxProducerId) {
  static final EndState EMPTY = new EndState(0, List.of(), new byte[0], List.of(), -1);

  int lastEpoch() {
    return epochs.isEmpty() ? -1 : epochs.get(epochs.size() - 1).epoch();
  }

  /** The state after more records, without the epochs that end before the partition starts. */
  EndState followedBy(EndState later, long startOffset) {
    List<EpochEnd> all = new ArrayList<>(epochs);
    all.removeIf(epoch -> epoch.endOffset() <= startOffset);
    later.epochs.forEach(epoch -> extend(all, epoch));
    return new EndState(
        later.offset,
        all,
        later.producers,
        later.aborting,
        Math.max(maxProducerId, later.maxProducerId));
  }

  static void extend(List<EpochEnd> epochs, EpochEnd next) {
    if (!epochs.isEmpty() && epochs.get(epochs.size() - 1).epoch() == next.epoch()) {
      epochs.remove(epochs.size() - 1);
    }
    epochs.add(next);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeLong(offset);
    ObjectFormat.writeList(
        epochs,
        out,
        (epoch, to) -> {
          to.writeInt(epoch.epoch());
          to.writeLong(epoch.endOffset());
        });
    out.writeInt(producers.length);
    out.write(producers);
    ObjectFormat.writeList(aborting, out, (producer, to) -> to.writeLong(producer));
    out.writeLong(maxProducerId);
  }

  static EndState read(DataInputStream in) throws IOException {
    return new EndState(
        in.readLong(),
        ObjectFormat.readList(in, from -> new EpochEnd(from.readInt(), from.readLong())),
        in.readNBytes(in.readInt()),
        ObjectFormat.readList(in, DataInputStream::readLong),
        in.readLong());
  }
}
