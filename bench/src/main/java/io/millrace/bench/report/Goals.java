package io.millrace.bench.report;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Figures of some products, and the limits that the medians of the first product should keep.
 * Titles and names must need no escaping in Markdown or JSON.
 */
public final class Goals {
  private final List<String> products;
  private final Map<String, Map<String, List<Double>>> runsByTitle = new LinkedHashMap<>();
  private final Map<String, Double> limits = new HashMap<>();

  public Goals(String subject, String baseline) {
    products = List.of(subject, baseline);
  }

  /** Adds the value of one run. */
  public void add(String product, String title, double value) {
    runsByTitle
        .computeIfAbsent(title, first -> new HashMap<>())
        .computeIfAbsent(product, first -> new ArrayList<>())
        .add(value);
  }

  /** Sets the most that the first product may reach. Does nothing unless it has the figure. */
  public void limit(String title, double limit) {
    if (!runs(title, products.get(0)).isEmpty()) {
      limits.put(title, limit);
    }
  }

  public boolean areMet() {
    return limits.keySet().stream().allMatch(this::isMet);
  }

  /** A Markdown table with the median and the range of the runs. */
  public String table() {
    var text = new StringBuilder("| | " + String.join(" | ", products) + " | goal |\n");
    text.append("|---|---|---|---|\n");
    for (String title : runsByTitle.keySet()) {
      text.append("| ").append(title).append(" |");
      for (String product : products) {
        List<Double> runs = runs(title, product);
        text.append(runs.isEmpty() ? " |" : " " + Spread.of(runs) + " |");
      }
      Double limit = limits.get(title);
      if (limit != null) {
        text.append(isMet(title) ? " met" : " **MISSED**");
        text.append(": at most ").append(Spread.rounded(limit));
      }
      text.append(" |\n");
    }
    return text.toString();
  }

  /** An array with an object for each figure, which has the values of all runs. */
  public String json() {
    return runsByTitle.keySet().stream().map(this::json).collect(joining(",\n", "[\n", "\n]\n"));
  }

  private String json(String title) {
    var text = new StringBuilder("  {\"figure\": \"" + title + "\"");
    for (String product : products) {
      String values =
          runs(title, product).stream()
              .map(value -> Double.isFinite(value) ? value.toString() : "null")
              .collect(joining(", "));
      text.append(", \"%s\": [%s]".formatted(product, values));
    }
    if (limits.containsKey(title)) {
      text.append(", \"limit\": %s, \"met\": %s".formatted(limits.get(title), isMet(title)));
    }
    return text.append('}').toString();
  }

  private boolean isMet(String title) {
    Double limit = limits.get(title);
    return limit == null || Spread.of(runs(title, products.get(0))).median() <= limit;
  }

  private List<Double> runs(String title, String product) {
    return runsByTitle.getOrDefault(title, Map.of()).getOrDefault(product, List.of());
  }
}
