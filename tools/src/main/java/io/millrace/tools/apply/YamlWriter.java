package io.millrace.tools.apply;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/** Writes maps, lists and values as YAML that other programs read in the same way as we do. */
final class YamlWriter {
  /** The library also quotes words such as "no", but not "y" and "n". */
  private static final Pattern WORD = Pattern.compile("[A-Za-z_][-\\w.]+");

  private static final Resolver TYPES = new Resolver();

  private YamlWriter() {}

  static String write(Map<String, ?> document) {
    DumperOptions options = new DumperOptions();
    options.setSplitLines(false);
    options.setIndicatorIndent(2);
    options.setIndentWithIndicator(true);
    StringWriter text = new StringWriter();
    new Yaml(options).serialize(node(document), text);
    return text.toString();
  }

  /** The number or boolean that is written exactly like this text; otherwise the text. */
  static Object typed(String text) {
    if (text.matches("0|-?[1-9]\\d{0,14}")) {
      return Long.valueOf(text);
    }
    return text.matches("true|false") ? Boolean.valueOf(text) : text;
  }

  private static Node node(Object value) {
    if (value instanceof Map<?, ?> map) {
      List<NodeTuple> entries = new ArrayList<>();
      map.forEach((key, item) -> entries.add(new NodeTuple(node(key), node(item))));
      return new MappingNode(Tag.MAP, entries, FlowStyle.BLOCK);
    }
    if (value instanceof Collection<?> items) {
      boolean hasMaps = items.stream().anyMatch(Map.class::isInstance);
      return new SequenceNode(
          Tag.SEQ,
          items.stream().map(YamlWriter::node).toList(),
          hasMaps ? FlowStyle.BLOCK : FlowStyle.FLOW);
    }
    String text = value.toString();
    return value instanceof String
        ? new ScalarNode(
            Tag.STR,
            text,
            null,
            null,
            WORD.matcher(text).matches() ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED)
        : new ScalarNode(
            TYPES.resolve(NodeId.scalar, text, true), text, null, null, ScalarStyle.PLAIN);
  }
}
