package io.millrace.tools.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.RecordHeader;
import io.millrace.tools.cli.CommandFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Prints records by a format string with the placeholders of kcat. */
final class FormatString {
  private static final Pattern TOKEN =
      Pattern.compile("(?s)%.?|\\\\x\\p{XDigit}{2}|\\\\.?|[^%\\\\]+");

  private interface Part {
    byte[] of(ConsumerRecord<byte[], byte[]> record);
  }

  private final List<Part> parts;
  private final UnaryOperator<byte[]> shown;

  /**
   * @param shown is applied to what clients have sent, and not to the format itself
   */
  FormatString(String format, UnaryOperator<byte[]> shown) {
    this.shown = shown;
    this.parts = TOKEN.matcher(format).results().map(token -> part(token.group())).toList();
  }

  void write(ConsumerRecord<byte[], byte[]> record, OutputStream out) throws IOException {
    for (Part part : parts) {
      out.write(part.of(record));
    }
  }

  private Part part(String token) {
    return switch (token) {
      case "%t" -> record -> data(text(record.topic()));
      case "%p" -> record -> text(record.partition());
      case "%o" -> record -> text(record.offset());
      case "%T" -> record -> text(record.timestamp());
      case "%d" -> record -> text(RecordText.time(record.timestamp()));
      case "%k" -> record -> data(record.key());
      case "%K" -> record -> text(length(record.key()));
      case "%s", "%v" -> record -> data(record.value());
      case "%S" -> record -> text(length(record.value()));
      case "%R" ->
          record -> data(ByteBuffer.allocate(Integer.BYTES).putInt(length(record.value())).array());
      case "%h" -> record -> data(headers(record.headers()));
      default -> {
        byte[] literal = literal(token);
        yield record -> literal;
      }
    };
  }

  private static byte[] literal(String token) {
    if (token.matches("\\\\x..")) {
      return HexFormat.of().parseHex(token.substring(2));
    }
    return text(
        switch (token) {
          case "%%" -> "%";
          case "\\\\" -> "\\";
          case "\\n" -> "\n";
          case "\\r" -> "\r";
          case "\\t" -> "\t";
          default -> {
            if (token.startsWith("%") || token.startsWith("\\")) {
              throw CommandFailure.usage(
                  "--format has '"
                      + token
                      + "', expected one of %t %p %o %T %d %k %K %s %S %R %h %% \\n \\r \\t \\xFF \\\\");
            }
            yield token;
          }
        });
  }

  private static byte[] headers(List<RecordHeader> headers) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (RecordHeader header : headers) {
      all.writeBytes(text((all.size() == 0 ? "" : ",") + header.key() + "="));
      all.writeBytes(header.value() == null ? text("NULL") : header.value());
    }
    return all.toByteArray();
  }

  private byte[] data(byte @Nullable [] bytes) {
    return bytes == null ? new byte[0] : shown.apply(bytes);
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? -1 : bytes.length;
  }

  private static byte[] text(Object value) {
    return value.toString().getBytes(UTF_8);
  }
}
