package io.millrace.bench;

import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.growth.FullNodes;
import io.millrace.bench.growth.Report;
import java.io.IOException;
import java.util.ArrayList;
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

/** Measures whether the memory and the start of a node depend on how much the node stores. */
@Command(
    name = "full",
    description =
        "Fills nodes with a heap of 512 MB, kills or wipes one, and prints their counts beside Kafka's.",
    showDefaultValues = true,
    footer = {
      "",
      "Needs 52 GB of disk. Exits with 1 if Millrace misses a goal.",
      "",
      "Example:",
      "  bench/run full one --gb 10 --only millrace"
    })
final class FullCommand implements Callable<Integer> {
  private static final double MAX_START_RATIO = 0.2;
  private static final double MIN_GIGABYTES = 0.1;

  enum Part {
    ONE,
    THREE
  }

  @Parameters(
      paramLabel = "PART",
      description =
          "'one' kills and starts a single node; 'three' wipes and rebuilds one of three.")
  List<Part> parts = List.of(Part.values());

  @Option(names = "--gb", paramLabel = "GB", description = "The data of the single node.")
  double gigabytes = 45;

  @Option(
      names = "--gb-each",
      paramLabel = "GB",
      description = "The data of each of the three nodes.")
  double gigabytesEach = 15;

  @Option(names = "--only", paramLabel = "PRODUCT", description = "Run only millrace or kafka.")
  @Nullable Product only;

  @Mixin GrowthOptions options;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (!(gigabytes >= MIN_GIGABYTES && gigabytesEach >= MIN_GIGABYTES)) {
      throw new ParameterException(
          spec.commandLine(),
          "--gb and --gb-each must be at least %s, but are %s and %s"
              .formatted(MIN_GIGABYTES, gigabytes, gigabytesEach));
    }
    List<Distribution> products = products();
    Report report = options.newReport(spec);
    if (parts.contains(Part.ONE)) {
      runOneNode(products, report);
    }
    if (parts.contains(Part.THREE)) {
      products.forEach(product -> runThreeNodes(product, report));
    }
    return report.finish();
  }

  /** Millrace comes first. */
  private List<Distribution> products() throws IOException {
    List<Distribution> products = new ArrayList<>();
    if (only != Product.KAFKA) {
      products.add(options.millrace());
    }
    if (only != Product.MILLRACE) {
      products.add(Bench.kafka(Map.of()));
    }
    return products;
  }

  private void runOneNode(List<Distribution> products, Report report) {
    List<Double> startSeconds = new ArrayList<>();
    for (Distribution product : products) {
      try (var node = new FullNodes(product, 1, options.out, report)) {
        node.fill(gigabytes);
        startSeconds.add(node.killAndStart());
      } catch (Exception e) {
        report.failure(product, e);
      }
    }
    if (startSeconds.size() == 2) {
      double ratio = startSeconds.get(0) / startSeconds.get(1);
      report.goal(
          products.get(0),
          ratio <= MAX_START_RATIO,
          "the start took %.2f of Kafka's time; the goal is %s".formatted(ratio, MAX_START_RATIO));
    } else {
      report.note(products.get(0), "the time of the start is not judged without both products");
    }
  }

  private void runThreeNodes(Distribution product, Report report) {
    try (var nodes = new FullNodes(product, 3, options.out, report)) {
      nodes.fill(gigabytesEach);
      nodes.wipeAndRebuild();
    } catch (Exception e) {
      report.failure(product, e);
    }
  }
}
