package io.millrace.tools.groups;

import io.millrace.tools.input.CsvRows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * The header of a file of offsets.
 *
 * @param positions of the group if it has a column, and of topic, partition and offset
 */
record OffsetColumns(List<Integer> positions, int width) {
  private static final String GROUP = "(consumer)?group(id|name)?";
  private static final String TOPIC = "topic(name)?";
  private static final String PARTITION = "partition(id)?";
  private static final String OFFSET = "(new|current|committed)?offset";

  /** A group may be called "topic", and a topic "partition", but a header has no numbers. */
  static boolean isHeader(List<String> cells) {
    return !find(cells, TOPIC).isEmpty()
        && !find(cells, PARTITION).isEmpty()
        && find(cells, "\\d+").isEmpty();
  }

  static OffsetColumns of(List<String> header) {
    List<Integer> positions = new ArrayList<>();
    for (String name : List.of(GROUP, TOPIC, PARTITION, OFFSET)) {
      List<Integer> found = find(header, name);
      if (found.size() > 1 || (found.isEmpty() && !name.equals(GROUP))) {
        throw new IllegalArgumentException(
            "the header needs exactly one column each for topic, partition and offset, and at most one for group");
      }
      positions.addAll(found);
    }
    return new OffsetColumns(positions, header.size());
  }

  private static List<Integer> find(List<String> cells, String name) {
    return IntStream.range(0, cells.size())
        .filter(
            i -> cells.get(i).toLowerCase(Locale.ROOT).replaceAll("[-_.#\\h]", "").matches(name))
        .boxed()
        .toList();
  }

  /** The fields of a row, in the order of Kafka's files. */
  List<String> fields(CsvRows.Row row) {
    if (row.width() > width || row.cells().size() <= Collections.max(positions)) {
      throw new IllegalArgumentException(
          "the line has " + row.cells().size() + " fields, but the header has " + width);
    }
    return positions.stream().map(row.cells()::get).toList();
  }

  /** The fields of a row in a file without a header. */
  static List<String> unnamed(CsvRows.Row row) {
    return row.width() < 3 ? row.cells() : row.cells().subList(0, row.width());
  }
}
