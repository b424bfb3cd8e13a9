package io.millrace.metadata.kv;

import io.millrace.metadata.kv.proto.KvCommand;

/** The format of log entries and snapshots. See {@code docs/design/quorum.md}. */
public final class KvFormat {

  /** The format that this version writes. It also reads {@link FormatZero}. */
  public static final int VERSION = 2;

  /** The maximum size of a command. Ratis sends at most 4 MiB at a time. */
  public static final int MAX_COMMAND_BYTES = 3 << 20;

  private KvFormat() {}

  /**
   * An empty command of the current format.
   *
   * @param term the proposer's term
   * @param baseRevision the revision that the change was decided on
   */
  public static KvCommand.Builder command(long term, long baseRevision) {
    return KvCommand.newBuilder().setFormat(VERSION).setTerm(term).setBaseRevision(baseRevision);
  }

  /**
   * @throws UnknownFormatException when this version cannot read the format
   */
  static void check(int format, String what) {
    if (format != VERSION) {
      throw new UnknownFormatException(
          what
              + " has format "
              + format
              + ", but this version of Millrace reads format "
              + VERSION
              + (format > VERSION
                  ? ". Start this node with the version that the other voters run."
                  : ". It was written by a development version, whose data cannot be kept."));
    }
  }
}
