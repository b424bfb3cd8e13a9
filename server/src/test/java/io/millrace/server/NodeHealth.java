package io.millrace.server;

import io.millrace.health.Check;
import io.millrace.health.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the node that was last started with {@link #environment} for its cluster's findings. */
final class NodeHealth {
  private volatile @Nullable NodeContext context;

  NodeEnvironment environment() {
    NodeExtension watch =
        started -> {
          context = started;
          return new NodeService() {};
        };
    return new NodeEnvironment(Map.of(), (what, cause) -> {}, List.of(watch));
  }

  void awaitFound(Check check) {
    TestNodes.awaitTrue(() -> report().has(check));
  }

  /** A finding that is missing because its source has failed does not count as cleared. */
  void awaitCleared(Check check) {
    TestNodes.awaitTrue(
        () -> Stream.of(check, Check.INCOMPLETE, Check.TIMED_OUT).noneMatch(report()::has));
  }

  HealthReport report() {
    return TestNodes.await(Objects.requireNonNull(context).monitor().ofCluster());
  }
}
