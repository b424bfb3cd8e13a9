package io.millrace.tools.records;

import io.millrace.schemas.InvalidSchemaException;
import io.millrace.schemas.client.RecordPart;
import io.millrace.schemas.format.DataFormat;
import io.millrace.schemas.format.ProtoFiles;
import io.millrace.schemas.format.RecordFormats;
import io.millrace.text.TextFiles;
import io.millrace.tools.cli.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the formats of keys and values which have no registered schema. */
final class FormatOptions {
  @Option(
      names = "--value-format",
      paramLabel = "FORMAT",
      description =
          "Print and search values as int, long, double or uuid, as Kafka Streams writes them, or as protobuf.")
  private @Nullable String valueFormat;

  @Option(names = "--key-format", paramLabel = "FORMAT", description = "The same for keys.")
  private @Nullable String keyFormat;

  @Option(
      names = "--proto",
      paramLabel = "FILE",
      description =
          "A .proto file. Applies to values, unless keys have the format protobuf. Imports are looked up in its directory and those above it. Can be repeated.")
  private List<Path> protoFiles = new ArrayList<>();

  @Option(
      names = "--value-message",
      paramLabel = "NAME",
      description = "Read values as this Protobuf message. Needed if the file has several.")
  private @Nullable String valueMessage;

  @Option(names = "--key-message", paramLabel = "NAME", description = "The same for keys.")
  private @Nullable String keyMessage;

  RecordFormats read() throws IOException {
    String key = keyFormat == null && keyMessage != null ? DataFormat.PROTOBUF : keyFormat;
    boolean hasProtobufKeys = DataFormat.PROTOBUF.equalsIgnoreCase(key);
    boolean impliesValues = valueMessage != null || (!protoFiles.isEmpty() && !hasProtobufKeys);
    String value = valueFormat == null && impliesValues ? DataFormat.PROTOBUF : valueFormat;
    boolean needsFiles = hasProtobufKeys || DataFormat.PROTOBUF.equalsIgnoreCase(value);
    if (needsFiles == protoFiles.isEmpty()) {
      throw CommandFailure.usage(
          needsFiles
              ? "Protobuf needs --proto FILE; for schemas in a registry, use only --decode"
              : "--proto needs --key-format protobuf or --value-format protobuf");
    }
    ProtoFiles files = parseFiles();
    Map<RecordPart, DataFormat> formats = new EnumMap<>(RecordPart.class);
    if (key != null) {
      formats.put(RecordPart.KEY, format(RecordPart.KEY, key, keyMessage, files));
    }
    if (value != null) {
      formats.put(RecordPart.VALUE, format(RecordPart.VALUE, value, valueMessage, files));
    }
    return new RecordFormats(formats);
  }

  private static DataFormat format(
      RecordPart part, String name, @Nullable String message, ProtoFiles files) {
    try {
      return DataFormat.named(name, message, files);
    } catch (IllegalArgumentException e) {
      String option = name.equalsIgnoreCase(DataFormat.PROTOBUF) ? "message" : "format";
      String advice = name.equalsIgnoreCase("avro") ? "; for Avro, use --decode instead" : "";
      throw CommandFailure.usage("--" + part + "-" + option + ": " + e.getMessage() + advice);
    }
  }

  private ProtoFiles parseFiles() throws IOException {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Path file : protoFiles) {
      texts.put(file.toString(), TextFiles.read(file));
    }
    try {
      return new ProtoFiles(texts, this::findImport);
    } catch (InvalidSchemaException e) {
      throw CommandFailure.usage("--proto " + e.getMessage());
    }
  }

  /**
   * Imports are relative to the root of a tree of files, which can be any directory above a file.
   */
  private Optional<String> findImport(String name) {
    return protoFiles.stream()
        .flatMap(
            file ->
                Stream.iterate(
                    file.toAbsolutePath().normalize(), Objects::nonNull, Path::getParent))
        .map(directory -> directory.resolve(name))
        .filter(Files::isRegularFile)
        .findFirst()
        .map(FormatOptions::readImport);
  }

  private static String readImport(Path file) {
    try {
      return TextFiles.read(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }
}
