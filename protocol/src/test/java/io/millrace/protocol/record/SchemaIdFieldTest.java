package io.millrace.protocol.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SchemaIdFieldTest {
  private static final List<String> HEADERS =
      List.of("__key_schema_id", "__value_schema_id", "__key_schema_ie", "_Xvalue_schema_id", "");

  private final Random random = new Random(1);

  /** The batch is many windows long, so ids and names also lie across the end of a window. */
  @ParameterizedTest
  @EnumSource(Compression.class)
  void idsOfRandomRecords_areThoseOfAPlainReading(Compression compression) {
    var batch = new RecordBatchBuilder(compression, Compression.DEFAULT_LEVEL, 10 << 20);
    List<String> expected = new ArrayList<>();
    for (int index = 0; index < 10_000; index++) {
      ByteBuffer key = field();
      ByteBuffer value = field();
      List<Header> headers = new ArrayList<>();
      while (random.nextBoolean()) {
        headers.add(new Header(HEADERS.get(random.nextInt(HEADERS.size())), field()));
      }
      expected.add(
          index + idOf(key, headers, HEADERS.get(0)) + idOf(value, headers, HEADERS.get(1)));
      assertThat(batch.tryAppend(1, key, value, headers)).isTrue();
    }
    List<String> seen = new ArrayList<>();

    BatchValidation validation =
        RecordBatchValidator.validateProduce(
            batch.build(),
            ProduceLimits.ofBatchBytes(10 << 20),
            bytes -> {},
            (index, key, value) -> seen.add(index + text(key) + text(value)));

    assertThat(validation.isValid()).isTrue();
    assertThat(seen).isEqualTo(expected);
  }

  private @Nullable ByteBuffer field() {
    int length = random.nextInt(26) - 2;
    if (length < 0) {
      return null;
    }
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    if (length > 0) {
      bytes[0] = (byte) random.nextInt(3);
    }
    return ByteBuffer.wrap(bytes);
  }

  private static String idOf(@Nullable ByteBuffer data, List<Header> headers, String name) {
    if (data == null) {
      return " NULL 0 0";
    }
    ByteBuffer id = data;
    for (Header header : headers) {
      if (header.key().equals(name)) {
        ByteBuffer value = header.value();
        id = value == null ? data : value;
      }
    }
    if (id.limit() >= 5 && id.get(0) == 0) {
      return " NUMBER 0 " + Integer.toUnsignedLong(id.getInt(1));
    }
    return id.limit() >= 17 && id.get(0) == 1
        ? " GUID " + id.getLong(1) + " " + id.getLong(9)
        : " NONE 0 0";
  }

  private static String text(SchemaIdField id) {
    return " " + id.form() + " " + id.high() + " " + id.low();
  }
}
