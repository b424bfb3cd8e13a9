package io.millrace.log.partition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.simulated.SimulatedStorage;
import io.millrace.log.storage.AtomicFile;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A power cut can tear the file of a new log, because only the journal is flushed. */
final class PartitionMetadataTest {
  private static final String DIRECTORY = "orders-0";
  private static final TopicPartitionId ID =
      TopicPartitionId.ofDirectory(new Uuid(1, 2), DIRECTORY);

  private final SimulatedStorage disk = new SimulatedStorage("disk");
  private String whole = "";

  @BeforeEach
  void writeTheFile() throws IOException {
    disk.createDirectory(DIRECTORY);
    PartitionMetadata.write(disk, ID);
    whole = content();
  }

  @Test
  void tornChecksum_isAccepted_andCompleted() throws IOException {
    for (int length = whole.indexOf("\ncrc32c"); length < whole.length(); length++) {
      store(whole.substring(0, length));
      assertThat(PartitionMetadata.read(disk, DIRECTORY)).isEqualTo(ID);

      PartitionMetadata.addChecksum(disk, ID);

      assertThat(content()).isEqualTo(whole);
    }
  }

  @Test
  void changedId_isNoticedByHalfAChecksum() throws IOException {
    String changed = whole.replace(ID.topicId().toString(), new Uuid(1, 3).toString());

    store(changed.substring(0, changed.length() - 5));

    assertThat(PartitionMetadata.read(disk, DIRECTORY)).isNull();
  }

  @Test
  void changedId_isNoticed_whateverElseIsChanged() throws IOException {
    String changed = whole.replace(ID.topicId().toString(), new Uuid(1, 3).toString());
    for (int i = whole.indexOf("crc32c"); i < whole.length(); i++) {
      char[] text = changed.toCharArray();
      text[i] = (char) (text[i] ^ 1);
      store(new String(text));

      assertThat(PartitionMetadata.read(disk, DIRECTORY)).as("byte %d", i).isNull();
    }
  }

  @Test
  void zerosInPlaceOfTheChecksum_areAccepted_andReplaced() throws IOException {
    int start = whole.indexOf("crc32c");
    store(whole.substring(0, start) + "\0".repeat(whole.length() - start));

    assertThat(PartitionMetadata.read(disk, DIRECTORY)).isEqualTo(ID);
    PartitionMetadata.addChecksum(disk, ID);
    assertThat(content()).isEqualTo(whole);
  }

  private void store(String text) throws IOException {
    AtomicFile.write(disk, DIRECTORY, PartitionMetadata.FILE, text.getBytes(UTF_8));
  }

  private String content() throws IOException {
    byte[] bytes = AtomicFile.read(disk, AtomicFile.join(DIRECTORY, PartitionMetadata.FILE));
    return new String(Objects.requireNonNull(bytes), UTF_8);
  }
}
