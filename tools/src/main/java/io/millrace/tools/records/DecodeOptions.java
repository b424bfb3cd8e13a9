package io.millrace.tools.records;

import io.millrace.client.ConsumerRecord;
import io.millrace.concurrent.Clock;
import io.millrace.schemas.client.Decoded;
import io.millrace.schemas.client.DecodedRecord;
import io.millrace.schemas.client.Formatted;
import io.millrace.schemas.client.RecordDecoder;
import io.millrace.schemas.client.RecordPart;
import io.millrace.schemas.client.RegistryException;
import io.millrace.schemas.format.RecordFormats;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.schemas.RegistryOption;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lets {@code consume} print and search binary records as text. */
final class DecodeOptions {
  private static final int MAX_WARNINGS = 20;

  @Mixin private RegistryOption registry;
  @Mixin private FormatOptions formatOptions;

  @Option(
      names = "--decode",
      description =
          "Print and search Avro, Protobuf and JSON Schema records as JSON. Others stay as they are.")
  private boolean decodes;

  private @Nullable RecordDecoder decoder;
  private RecordFormats formats = new RecordFormats(Map.of());
  private long failures;

  void prepare(ClusterOptions cluster, Map<String, String> settings) throws IOException {
    formats = formatOptions.read();
    if (decodes) {
      decoder = new RecordDecoder(registry.client(cluster, settings), Clock.system());
    } else if (registry.isGiven()) {
      throw CommandFailure.usage("--schema-registry needs --decode");
    }
  }

  boolean hasKeyFormat() {
    return formats.byPart().containsKey(RecordPart.KEY);
  }

  /**
   * Fails if the registry does, because a search would miss records, and a group would skip them.
   */
  ConsumerRecord<byte[], byte[]> readable(ConsumerRecord<byte[], byte[]> record, Console console) {
    if (decoder == null && formats.byPart().isEmpty()) {
      return record;
    }
    DecodedRecord decoded = formats.decode(record, decoder);
    RegistryException outage = decoder == null ? null : decoder.outage();
    if (outage != null) {
      throw outage;
    }
    for (RecordPart part : RecordPart.values()) {
      String problem = problem(decoded, part);
      if (problem != null && ++failures <= MAX_WARNINGS) {
        Warnings.print(
            console,
            "the %s at offset %d of %s %s%s"
                .formatted(
                    part,
                    record.offset(),
                    record.topicPartition(),
                    problem,
                    failures == MAX_WARNINGS ? " (further warnings are left out)" : ""));
      }
    }
    return decoded.readable();
  }

  private static @Nullable String problem(DecodedRecord record, RecordPart part) {
    Formatted formatted = record.formatted().get(part);
    if (formatted != null && formatted.problem() != null) {
      return (formatted.text() == null ? "stays raw: " : "is incomplete: ") + formatted.problem();
    }
    Decoded decoded = part == RecordPart.KEY ? record.key() : record.value();
    return decoded == null || decoded.problem() == null ? null : "stays raw: " + decoded.problem();
  }
}
