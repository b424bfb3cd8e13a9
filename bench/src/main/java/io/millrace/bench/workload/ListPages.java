package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.WebConsole;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** The time for the first page of the console's lists. Each topic has a group that reads it. */
public record ListPages(int topics) implements Workload {
  private static final int PARTITIONS = 10;
  private static final List<String> PAGES = List.of("topics", "groups", "metadata", "cluster");

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    for (int i = 0; i < topics; i++) {
      if (cluster.clients().createOnce("topic-" + i, PARTITIONS, 1)) {
        var offsets =
            Clients.partitions("topic-" + i, PARTITIONS).stream()
                .collect(Collectors.toMap(one -> one, one -> new OffsetAndMetadata(0)));
        cluster.clients().admin().alterConsumerGroupOffsets("group-" + i, offsets).all().get();
      }
    }
    WebConsole console = WebConsole.of(cluster);
    List<Figure> figures = new ArrayList<>();
    for (String list : PAGES) {
      Meter meter = new Meter(cluster);
      int pages = 0;
      do {
        console.get("/api/v1/" + list);
        pages++;
      } while (meter.isWithin(length.dividedBy(PAGES.size())));
      figures.add(Figure.cost("/api/v1/" + list + ", ms", 1000 * meter.seconds() / pages));
    }
    return figures;
  }
}
