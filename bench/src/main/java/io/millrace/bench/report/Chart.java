package io.millrace.bench.report;

import java.util.List;
import java.util.Locale;

/** Draws for each row how many times better one system is, as a bar on a logarithmic scale. */
final class Chart {
  private static final int WIDTH = 960;
  private static final int AXIS = 660;
  private static final int ROW = 22;
  private static final int LONGEST_BAR = 220;
  private static final int PIXELS_PER_DOUBLING = 40;

  private Chart() {}

  static String svg(String subject, String baseline, List<Comparison.Row> rows) {
    var svg =
        new StringBuilder(
            "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %s %s' font-family='sans-serif' font-size='13'>\n"
                .formatted(WIDTH, ROW * (rows.size() + 2)));
    svg.append("<rect width='100%' height='100%' fill='white'/>\n");
    svg.append(text(AXIS - 10, ROW, "end", "← " + baseline + " is better"));
    svg.append(text(AXIS + 10, ROW, "start", subject + " is better →"));
    int y = ROW;
    for (Comparison.Row row : rows) {
      y += ROW;
      boolean ahead = row.advantage() >= 1;
      double times = ahead ? row.advantage() : 1 / row.advantage();
      int length =
          (int) Math.min(LONGEST_BAR, 1 + PIXELS_PER_DOUBLING * Math.log(times) / Math.log(2));
      svg.append(text(10, y, "start", row.title()));
      svg.append(
          "<rect x='%s' y='%s' width='%s' height='15' fill='%s'/>\n"
              .formatted(
                  ahead ? AXIS : AXIS - length, y - 12, length, ahead ? "#1769aa" : "#c2571a"));
      svg.append(
          text(
              AXIS + 6 + (ahead ? length : 0),
              y,
              "start",
              String.format(Locale.ROOT, "%.1f×", times)));
    }
    return svg.append("</svg>\n").toString();
  }

  private static String text(int x, int y, String anchor, String content) {
    return "<text x='%s' y='%s' text-anchor='%s'>%s</text>\n"
        .formatted(x, y, anchor, content.replace("&", "&amp;").replace("<", "&lt;"));
  }
}
