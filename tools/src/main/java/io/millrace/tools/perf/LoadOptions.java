package io.millrace.tools.perf;

import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.SizeArgument;
import io.millrace.tools.cli.TimeArgument;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the records to send. */
final class LoadOptions {

  private static final long MAX_RECORD_BYTES = 16 << 20;
  private static final long DEFAULT_BYTES = 500_000_000;
  private static final long DEFAULT_NANOS = TimeUnit.SECONDS.toNanos(10);

  @Option(
      names = {"-n", "--records", "--num-records"},
      paramLabel = "N",
      description = "Stop after this many records.")
  private @Nullable Long records;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description =
          "Stop after this time, such as 30s or 5m. Without either limit, sending stops after 10 s or 500 MB.")
  private @Nullable String duration;

  @Option(
      names = "--record-size",
      paramLabel = "SIZE",
      defaultValue = "1000",
      description = "Size of each value, such as 100 or 10KB. Default: ${DEFAULT-VALUE} bytes.")
  private String recordSize = "1000";

  /** The size of a value, which the command needs to be at least {@code minimum}. */
  int recordBytes(int minimum) {
    long bytes =
        SizeArgument.STANDARD
            .bytes(recordSize)
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.USAGE,
                        "--record-size is '"
                            + recordSize
                            + "', expected a size such as 100 or 10KB",
                        null));
    return (int) inRange("--record-size", bytes, minimum, MAX_RECORD_BYTES);
  }

  /** The limits that the user has given, and no others. */
  Schedule limits(long rate) {
    long nanos =
        duration == null
            ? Schedule.UNLIMITED
            : TimeUnit.MILLISECONDS.toNanos(TimeArgument.durationMillis("--duration", duration));
    return new Schedule(
        rate,
        records == null ? Schedule.UNLIMITED : positive("--records", records),
        positive("--duration", nanos));
  }

  /** The limits for sending. The defaults keep a first try from filling a disk. */
  Schedule schedule(long rate) {
    return records == null && duration == null
        ? new Schedule(rate, DEFAULT_BYTES / recordBytes(1), DEFAULT_NANOS)
        : limits(rate);
  }

  static long positive(String flag, long value) {
    return inRange(flag, value, 1, Long.MAX_VALUE);
  }

  private static long inRange(String flag, long value, long minimum, long maximum) {
    if (value < minimum || value > maximum) {
      throw new CommandFailure(
          ExitCode.USAGE,
          flag
              + " is "
              + value
              + ", expected "
              + minimum
              + (maximum == Long.MAX_VALUE ? " or more" : " to " + maximum),
          null);
    }
    return value;
  }
}
