package io.millrace.metadata.record;

import com.google.protobuf.ByteString;
import io.millrace.metadata.kv.KvFormat;
import io.millrace.metadata.kv.KvSnapshot;
import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.proto.BackupPage;
import io.millrace.metadata.kv.proto.KvEntry;
import io.millrace.metadata.kv.proto.KvSnapshotHead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The metadata store at one revision, without its history. Each page names the next, so a missing
 * one is noticed.
 *
 * <pre>
 *   "millrace-metadata-backup\n"  { length (4) | CRC-32C (4) | BackupPage }+
 * </pre>
 *
 * @param timeMs when the backup was made
 */
public record BackupFile(KvView store, long timeMs) {
  private static final byte[] MAGIC = "millrace-metadata-backup\n".getBytes(StandardCharsets.UTF_8);
  private static final int ENOUGH_PAGE_BYTES = 512 << 10;
  private static final int MAX_PAGE_BYTES = 2 * KvFormat.MAX_COMMAND_BYTES;

  /**
   * A piece of the file.
   *
   * @param nextKey empty in the last piece
   */
  public record Page(ByteString bytes, String nextKey) {}

  /** The piece of the file that begins at a key. The first one begins at the empty key. */
  public Page page(String fromKey) {
    BackupPage.Builder page = BackupPage.newBuilder().setTimeMs(timeMs).setFromKey(fromKey);
    page.getHeadBuilder()
        .setFormat(KvFormat.VERSION)
        .setRevision(store.revision())
        .setTerm(store.term());
    int size = 0;
    for (KvEntry entry : store.from(fromKey)) {
      if (size >= ENOUGH_PAGE_BYTES) {
        page.setNextKey(entry.getKey());
        break;
      }
      if (!History.contains(entry.getKey())) {
        page.addEntries(entry);
        size += entry.getSerializedSize();
      }
    }
    byte[] body = page.build().toByteArray();
    ByteBuffer bytes = ByteBuffer.allocate(MAGIC.length + 2 * Integer.BYTES + body.length);
    if (fromKey.isEmpty()) {
      bytes.put(MAGIC);
    }
    bytes.putInt(body.length).putInt(checksum(body)).put(body);
    return new Page(ByteString.copyFrom(bytes.flip()), page.getNextKey());
  }

  /** Reads the first bytes of a stream, and returns whether they are those of a backup. */
  public static boolean begins(InputStream in) throws IOException {
    return Arrays.equals(in.readNBytes(MAGIC.length), MAGIC);
  }

  /**
   * Reads and checks a whole file.
   *
   * @throws IOException saying what is wrong with it. The message has none of its content
   */
  public static BackupFile read(InputStream in) throws IOException {
    if (!begins(in)) {
      throw new IOException(
          "it is not a file of 'millrace metadata backup'. If it is compressed or encrypted, unpack it first");
    }
    BackupPage page = readPage(in, "");
    KvSnapshotHead head = page.getHead();
    if (head.getFormat() != KvFormat.VERSION) {
      throw new IOException(
          "it has format "
              + head.getFormat()
              + ", but this version reads format "
              + KvFormat.VERSION);
    }
    List<KvEntry> entries = new ArrayList<>(page.getEntriesList());
    while (!page.getNextKey().isEmpty()) {
      page = readPage(in, page.getNextKey());
      require(page.getHead().equals(head), "its pages are from different backups");
      entries.addAll(page.getEntriesList());
    }
    require(in.read() < 0, "there are bytes after its end");
    return new BackupFile(
        KvSnapshot.of(head.getRevision(), head.getTerm(), entries).view(), page.getTimeMs());
  }

  private static BackupPage readPage(InputStream in, String fromKey) throws IOException {
    ByteBuffer header = ByteBuffer.wrap(readFully(in, 2 * Integer.BYTES));
    int length = header.getInt();
    require(length > 0 && length <= MAX_PAGE_BYTES, "a page has the length " + length);
    byte[] body = readFully(in, length);
    require(header.getInt() == checksum(body), "a checksum is wrong");
    BackupPage page = BackupPage.parseFrom(body);
    require(page.getFromKey().equals(fromKey), "a page is missing");
    return page;
  }

  private static byte[] readFully(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    require(bytes.length == length, "its end is missing");
    return bytes;
  }

  private static void require(boolean condition, String damage) throws IOException {
    if (!condition) {
      throw new IOException("it is damaged: " + damage);
    }
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
