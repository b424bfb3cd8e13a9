package io.millrace.tools.apply;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Builds {@link YamlValue}s from the events of SnakeYAML's parser. Its own loader would guess
 * types, forget lines, and count aliases instead of what they expand to.
 */
final class YamlReader {
  static final int MAX_BYTES = 8 << 20;
  private static final int MAX_DEPTH = 16;
  private static final int MAX_VALUES = 500_000;

  /** The parser's time grows with the square of a word's length. */
  private static final int MAX_LINE_LENGTH = 1 << 20;

  /** Text from web pages has these. YAML would take one as a part of a name. */
  private static final Pattern UNQUOTED_NO_BREAK_SPACE = Pattern.compile("[^#\"']*\\xA0");

  private record Anchored(YamlValue value, int values, int characters) {}

  private final Parser parser;
  private final Map<String, Anchored> anchors = new HashMap<>();
  private int values;
  private int characters;

  private YamlReader(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(MAX_BYTES);
    parser = new ParserImpl(new StreamReader(text), options);
  }

  static YamlValue read(String text) {
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      checkLine(number, lines.next());
    }
    try {
      return new YamlReader(text).document();
    } catch (MarkedYAMLException e) {
      // The exception's own message quotes the line, which may have a password.
      int line = e.getProblemMark().getLine() + 1;
      int start = e.getContextMark() == null ? line : e.getContextMark().getLine() + 1;
      throw new LineException(
          line,
          "invalid YAML: "
              + e.getProblem()
              + (start == line ? "" : ", " + e.getContext() + " from line " + start)
              + ("while scanning an alias".equals(e.getContext()) ? ". Put a * in quotes" : ""));
    }
  }

  private static void checkLine(int number, String line) {
    if (line.length() > MAX_LINE_LENGTH) {
      throw new LineException(
          number, "the line has " + line.length() + " characters, the limit is " + MAX_LINE_LENGTH);
    }
    if (UNQUOTED_NO_BREAK_SPACE.matcher(line).lookingAt()) {
      throw new LineException(
          number, "the line has a no-break space (U+00A0). Replace it with an ordinary space");
    }
    OptionalInt invalid =
        line.codePoints().filter(one -> !StreamReader.isPrintable(one)).findFirst();
    if (invalid.isPresent()) {
      throw new LineException(
          number, "YAML does not allow the character U+%04X".formatted(invalid.getAsInt()));
    }
  }

  private YamlValue document() {
    YamlValue root = null;
    skip(Event.ID.StreamStart);
    while (skip(Event.ID.DocumentStart)) {
      YamlValue document = value(1);
      skip(Event.ID.DocumentEnd);
      if (!document.isNull()) {
        if (root != null) {
          throw document.error("a second document begins here. Join the two, or use two files");
        }
        root = document;
      }
    }
    if (root == null) {
      throw new LineException(1, "the file is empty. 'millrace apply --help' has an example");
    }
    return root;
  }

  private YamlValue value(int depth) {
    NodeEvent event = (NodeEvent) parser.getEvent();
    int line = event.getStartMark().getLine() + 1;
    if (depth > MAX_DEPTH) {
      throw new LineException(
          line, "the nesting is deeper than the limit of " + MAX_DEPTH + " levels");
    }
    if (event instanceof AliasEvent) {
      Anchored target = anchors.get(event.getAnchor());
      if (target == null) {
        throw new LineException(
            line, "this alias has no anchor above it. Text that begins with * needs quotes");
      }
      count(line, target.values(), target.characters());
      return target.value().at(line);
    }
    int valuesBefore = values;
    int charactersBefore = characters;
    YamlValue value;
    if (event instanceof ScalarEvent scalar) {
      refuseTag(line, scalar.getTag());
      count(line, 1, scalar.getValue().length());
      value = new YamlValue.Scalar(line, scalar.getValue(), scalar.isPlain());
    } else {
      refuseTag(line, ((CollectionStartEvent) event).getTag());
      count(line, 1, 0);
      value = event.is(Event.ID.MappingStart) ? mapping(line, depth) : sequence(line, depth);
    }
    if (event.getAnchor() != null) {
      anchors.put(
          event.getAnchor(),
          new Anchored(value, values - valuesBefore, characters - charactersBefore));
    }
    return value;
  }

  private YamlValue sequence(int line, int depth) {
    List<YamlValue> items = new ArrayList<>();
    while (!skip(Event.ID.SequenceEnd)) {
      items.add(value(depth + 1));
    }
    return new YamlValue.Sequence(line, items);
  }

  private YamlValue mapping(int line, int depth) {
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    List<YamlValue> merged = new ArrayList<>();
    while (!skip(Event.ID.MappingEnd)) {
      if (!(value(depth + 1) instanceof YamlValue.Scalar key)) {
        throw new LineException(line, "this map has a key that is not text");
      }
      YamlValue value = value(depth + 1).at(key.line());
      if (key.plain() && key.content().equals("<<")) {
        merged.addAll(value.items());
        continue;
      }
      YamlValue earlier = entries.put(key.content(), value);
      if (earlier != null) {
        throw key.error("'" + key.content() + "' is already in line " + earlier.line());
      }
    }
    merged.forEach(source -> source.entries().forEach(entries::putIfAbsent));
    return new YamlValue.Mapping(line, entries);
  }

  private static void refuseTag(int line, @Nullable String tag) {
    if (tag != null) {
      throw new LineException(line, "tags are not supported. Text that begins with ! needs quotes");
    }
  }

  private void count(int line, int moreValues, int moreCharacters) {
    values += moreValues;
    characters += moreCharacters;
    if (values > MAX_VALUES || characters > MAX_BYTES) {
      throw new LineException(
          line,
          "the file is beyond the limit of "
              + MAX_VALUES
              + " values or "
              + MAX_BYTES
              + " characters, including those that aliases repeat");
    }
  }

  private boolean skip(Event.ID kind) {
    boolean isNext = parser.checkEvent(kind);
    if (isNext) {
      parser.getEvent();
    }
    return isNext;
  }
}
