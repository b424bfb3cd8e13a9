package io.millrace.bench;

import io.millrace.bench.client.KafkaLibrary;
import io.millrace.bench.client.Library;
import io.millrace.bench.client.MillraceLibrary;
import io.millrace.bench.client.OtherBuild;
import io.millrace.bench.client.Shape;
import io.millrace.bench.client.Traffic;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.report.Comparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares Millrace's Java client with kafka-clients. */
@Command(
    name = "clients",
    description = "Runs Millrace's Java client and kafka-clients in turns, against one broker.",
    footer = {
      "",
      "Examples:",
      "  bench/run clients --warm-up 5",
      "  bench/run clients hot-key 10k --kafka --only CONSUME --warm-up 5",
      "  bench/run clients keys --producer-set batch.size=262144 --warm-up 5"
    })
final class ClientsCommand implements Callable<Integer> {
  enum Work {
    PRODUCE,
    CONSUME
  }

  @Parameters(
      paramLabel = "RECORDS",
      completionCandidates = Shape.Names.class,
      description = "Default: all. Any of ${COMPLETION-CANDIDATES}.")
  List<String> names = new ArrayList<>();

  @Option(names = "--kafka", description = "Use Apache Kafka as the broker, instead of Millrace.")
  boolean kafka;

  @Option(names = "--only", paramLabel = "WORK", description = "PRODUCE or CONSUME.")
  List<Work> work = new ArrayList<>(List.of(Work.values()));

  @Option(
      names = "--producer-set",
      paramLabel = "KEY=VALUE",
      description = "A setting for both producers, which otherwise have their defaults.")
  Map<String, String> settings = new HashMap<>();

  @Option(
      names = "--baseline-lib",
      paramLabel = "DIR",
      description =
          "Compare with the client in another build's tools/target/dist/lib, instead of kafka-clients.")
  @Nullable Path baselineLib;

  @Mixin Series series;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    List<Shape> shapes =
        names.isEmpty() ? Shape.ALL : names.stream().distinct().map(this::shape).toList();
    series.check();
    Library ours = new MillraceLibrary();
    Library theirs = baselineLib == null ? new KafkaLibrary() : baseline(baselineLib);
    var results = new Comparison(ours.name(), baselineLib == null ? theirs.name() : "baseline");
    try (var cluster = new Cluster(broker(), 1, series.out)) {
      cluster.format();
      cluster.start();
      int warming = Math.max(series.warmUp, series.firstWarmUp);
      for (Shape shape : shapes) {
        var traffic = new Traffic(cluster.clients(), shape, settings);
        if (work.contains(Work.PRODUCE)) {
          series.alternate(
              "produce " + shape.name(),
              warming,
              length -> traffic.produce(ours, length),
              length -> traffic.produce(theirs, length),
              results);
        }
        if (work.contains(Work.CONSUME)) {
          traffic.writeBacklog();
          series.alternate(
              "consume " + shape.name(),
              warming,
              length -> traffic.consume(ours, length),
              length -> traffic.consume(theirs, length),
              results);
        }
        warming = series.warmUp;
        results.write(series.out);
      }
    }
    System.out.print(results.table());
    return 0;
  }

  private Library baseline(Path lib) throws IOException, ReflectiveOperationException {
    if (!Files.isDirectory(lib)) {
      throw new ParameterException(spec.commandLine(), "--baseline-lib is not a directory: " + lib);
    }
    return OtherBuild.client(lib);
  }

  private Shape shape(String name) {
    return Shape.ALL.stream()
        .filter(shape -> shape.name().equals(name))
        .findAny()
        .orElseThrow(
            () ->
                new ParameterException(
                    spec.commandLine(), "There are no records named '" + name + "'."));
  }

  private Distribution broker() throws IOException {
    return kafka
        ? Bench.kafka(
            Map.of("log.segment.delete.delay.ms", "100", "log.initial.task.delay.ms", "0"))
        : Bench.millrace(Map.of());
  }
}
