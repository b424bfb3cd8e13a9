package io.millrace.metadata.quorum;

import io.millrace.metadata.quorum.workaround.RatisFields;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes the term and the vote in the place of Ratis, and in its format. Ratis 3.3.0 renames its
 * temporary file even after a failed write, so an election on a full disk would leave an empty
 * file. Thread-safe.
 */
final class VoteFile implements RaftStorageMetadataFile {

  private final Path file;
  private final Consumer<IOException> onFailure;
  private volatile RaftStorageMetadata stored;

  private VoteFile(Path file, RaftStorageMetadata stored, Consumer<IOException> onFailure) {
    this.file = file;
    this.stored = stored;
    this.onFailure = onFailure;
  }

  /**
   * Call this after Ratis has opened its storage, and before the first election.
   *
   * @param onFailure must stop the voter, because Ratis goes on with the term in its memory
   */
  @SuppressWarnings("unchecked") // Ratis reads the reference only through the interface
  static void install(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
    Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(RaftMetaFiles.VOTE);
    var own = new VoteFile(file, storage.getMetadataFile().getMetadata(), onFailure);
    Object holder = RatisFields.read(storage, "metaFile");
    ((AtomicReference<Object>) RatisFields.read(holder, "ref")).set(own);
  }

  /** The node that has this voter's vote, or -1. Does not wait for a write in progress. */
  int votedFor() {
    var peer = stored.getVotedFor();
    return peer == null || peer.toString().isEmpty() ? -1 : RaftNode.nodeOf(peer);
  }

  @Override
  public synchronized RaftStorageMetadata getMetadata() {
    return stored;
  }

  @Override
  public synchronized void persist(RaftStorageMetadata next) throws IOException {
    if (next.equals(stored)) {
      return;
    }
    String text = "term=" + next.getTerm() + "\nvotedFor=" + next.getVotedFor() + "\n";
    try {
      RaftMetaFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      onFailure.accept(e);
      throw e;
    }
    stored = next;
  }
}
