package io.millrace.bench.report;

/** One value of one run. The title ends with the unit. */
public record Figure(String title, double value, boolean moreIsBetter) {
  public static Figure rate(String title, double value) {
    return new Figure(title, value, true);
  }

  public static Figure cost(String title, double value) {
    return new Figure(title, value, false);
  }
}
