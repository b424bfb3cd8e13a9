package {{package}};

import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;

/** Reads lines of text, and writes each word with its new count. */
final class WordCount {
  static final String INPUT = "{{application}}-input";
  static final String OUTPUT = "{{application}}-output";

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}]+");

  private WordCount() {}

  static Topology topology() {
    Serde<String> text = Serdes.String();
    StreamsBuilder builder = new StreamsBuilder();
    // The names "words" and "counts" determine the internal topics, so the state is kept when you
    // add steps.
    builder.stream(INPUT, Consumed.with(text, text))
        .flatMapValues(WordCount::words, Named.as("split"))
        .groupBy((key, word) -> word, Grouped.with("words", text, text))
        .count(Named.as("count"), Materialized.as("counts"))
        .toStream()
        .mapValues(count -> count.toString())
        .to(OUTPUT, Produced.with(text, text));
    return builder.build();
  }

  private static List<String> words(String line) {
    if (line == null) {
      return List.of();
    }
    return WORD.matcher(line.toLowerCase(Locale.ROOT)).results().map(MatchResult::group).toList();
  }
}
