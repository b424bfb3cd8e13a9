package io.millrace.bench.report;

/** One value of one run. The title ends with the unit. */
public record Figure(String title, double value, Kind kind) {
  public enum Kind {
    /** More is better. */
    RATE,

    /** Less is better. */
    COST,

    /** Describes the run. It gets a column instead of a row, and no ratio. */
    NOTE,

    /** Describes the machine, so the runs of both sides count together. */
    MACHINE,

    /** The title is a reason to distrust the workload's result, and 1 means that it applies. */
    VOID
  }

  public static Figure rate(String title, double value) {
    return new Figure(title, value, Kind.RATE);
  }

  public static Figure cost(String title, double value) {
    return new Figure(title, value, Kind.COST);
  }

  public static Figure note(String title, double value) {
    return new Figure(title, value, Kind.NOTE);
  }

  public static Figure voidIf(boolean applies, String reason) {
    return new Figure(reason, applies ? 1 : 0, Kind.VOID);
  }

  public static Figure machine(String title, double value) {
    return new Figure(title, value, Kind.MACHINE);
  }
}
