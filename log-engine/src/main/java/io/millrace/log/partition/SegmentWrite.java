package io.millrace.log.partition;

import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalEntry;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The newest bytes of a log's active segment, for the journal. */
record SegmentWrite(LogState state, Segment segment, JournalEntry entry) implements Journal.Write {

  @Override
  public boolean copyTo(ByteBuffer frame) {
    return !state.isOffline() && state.tail.copyLastAppended(entry.size(), frame);
  }

  @Override
  public void flush() throws IOException {
    try {
      segment.file().force();
    } catch (IOException e) {
      if (!segment.isDeleted() && !state.deleted) { // otherwise its file may be closed
        throw e;
      }
    }
  }
}
