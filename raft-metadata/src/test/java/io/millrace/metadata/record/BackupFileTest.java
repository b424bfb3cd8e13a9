package io.millrace.metadata.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.millrace.metadata.kv.KvSnapshot;
import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.proto.KvEntry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackupFileTest {
  @Test
  void everyFlippedByteAndEveryCut_isNoticed() throws IOException {
    byte[] good = ByteString.copyFrom(pages(store(3, 10))).toByteArray();
    assertThat(read(good)).isEqualTo(new BackupFile(store(3, 10), 5));

    for (int i = 0; i < good.length; i++) {
      byte[] flipped = good.clone();
      flipped[i] ^= 1;
      assertRefused(flipped);
      assertRefused(Arrays.copyOf(good, i));
    }
    assertRefused(Arrays.copyOf(good, good.length + 1));
  }

  @Test
  void everyMissingPage_isNoticed() throws IOException {
    KvView store = store(6, 300_000);
    assertThat(pages(store)).hasSize(3);
    assertThat(read(ByteString.copyFrom(pages(store)).toByteArray()).store()).isEqualTo(store);

    for (int missing = 0; missing < 3; missing++) {
      List<ByteString> pages = pages(store);
      pages.remove(missing);
      assertRefused(ByteString.copyFrom(pages).toByteArray());
    }
  }

  private static void assertRefused(byte[] file) {
    assertThatThrownBy(() -> read(file))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("it is");
  }

  private static BackupFile read(byte[] file) throws IOException {
    return BackupFile.read(new ByteArrayInputStream(file));
  }

  private static List<ByteString> pages(KvView store) {
    List<ByteString> pages = new ArrayList<>();
    String key = "";
    do {
      BackupFile.Page page = new BackupFile(store, 5).page(key);
      pages.add(page.bytes());
      key = page.nextKey();
    } while (!key.isEmpty());
    return pages;
  }

  private static KvView store(int keys, int bytesEach) {
    KvEntry.Builder entry = KvEntry.newBuilder().setValue(ByteString.copyFrom(new byte[bytesEach]));
    return KvSnapshot.of(
            7,
            2,
            IntStream.range(0, keys)
                .mapToObj(i -> entry.setKey("/key/" + i).setRevision(i).build())
                .toList())
        .view();
  }
}
