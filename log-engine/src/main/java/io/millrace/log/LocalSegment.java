package io.millrace.log;

import io.millrace.store.ObjectContent;
import java.io.IOException;
import java.util.List;

/** A segment as an upload sees it. Any thread. */
public interface LocalSegment {
  long baseOffset();

  /** Where the next segment begins, or the log ends. */
  long endOffset();

  long sizeInBytes();

  /** When its first batch was appended; -1 if that is not known. */
  long firstAppendMs();

  /** Its largest timestamp, or else the time of its last write. May read the disk. */
  long newestMs() throws IOException;

  /**
   * Checks the batches from an offset on. Reads the disk. Damage is reported to the log, so that
   * the replica is repaired. The segment must be settled and below the last stable offset.
   */
  Content verify(long fromOffset) throws IOException;

  /** Checked batches that reach to the end of a segment. */
  interface Content extends ObjectContent {
    /** The aborted transactions with records among them, also if the marker comes later. */
    List<AbortedTransaction> aborted();

    /** A snapshot of the producers after the last batch. Reads the disk. */
    byte[] producers() throws IOException;
  }
}
