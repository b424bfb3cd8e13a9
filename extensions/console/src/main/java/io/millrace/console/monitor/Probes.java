package io.millrace.console.monitor;

import io.millrace.concurrent.EventLoop;
import io.millrace.concurrent.IdleThreadExecutor;
import io.millrace.console.http.Response;
import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.server.BrokerAccess;
import io.millrace.server.Node;
import io.millrace.server.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** The answers under /health. They need no login, so they have counts but no names. Any thread. */
public final class Probes {
  private static final String NOT_RUNNING = "the node is starting or stopping";

  private final NodeContext context;
  private final ClusterState state;
  private final LoopWatch loops;

  /** Keeps the counting off the metadata loop, where the controller's answer arrives. */
  private final Executor counter;

  private volatile boolean hasCaughtUp;

  public Probes(NodeContext context, ClusterState state) {
    this.context = context;
    this.state = state;
    this.loops = new LoopWatch(context.clock());
    this.counter = new IdleThreadExecutor("http-health@" + context.nodeId());
  }

  /** Does not depend on other nodes or on recovery, because a restart would not help there. */
  public Response live() {
    List<EventLoop> network =
        context
            .running()
            .flatMap(node -> context.broker())
            .map(BrokerAccess::networkLoops)
            .orElse(List.of());
    return network.stream().allMatch(loops::responds)
        ? ok()
        : no("a network thread has been blocked for " + LoopWatch.LIMIT.toSeconds() + " seconds");
  }

  /**
   * Waiting to catch up paces a rolling restart. Falling behind later must not take a leader out of
   * service.
   */
  public Response ready() {
    Node node = context.running().orElse(null);
    if (node == null) {
      return no(NOT_RUNNING);
    }
    if (node.config().quorum().broker() && !node.image().cluster().isActive(context.nodeId())) {
      return no("the broker is fenced");
    }
    int behind = hasCaughtUp ? 0 : state.replicas(node).behindHere();
    hasCaughtUp = behind == 0;
    return behind == 0 ? ok() : no("replicas that are catching up: " + behind);
  }

  public CompletableFuture<Response> safeToStop() {
    return judge(
        (replicas, quorum) -> {
          List<String> problems = new ArrayList<>();
          count(
              problems,
              "partitions that would have too few in-sync replicas",
              replicas.neededHere());
          List<Integer> live = ClusterState.liveVoters(quorum);
          int voters = quorum.voters().size();
          if (live.contains(context.nodeId()) && live.size() - 1 <= voters / 2) {
            problems.add("the quorum would lose its majority");
          }
          return problems;
        });
  }

  public CompletableFuture<Response> cluster() {
    return judge(
        (replicas, quorum) -> {
          List<String> problems = new ArrayList<>();
          count(
              problems,
              "voters that do not answer",
              quorum.voters().size() - ClusterState.liveVoters(quorum).size());
          count(problems, "brokers that are down", replicas.brokersDown());
          count(problems, "partitions without a leader", replicas.leaderless());
          count(problems, "under-replicated partitions", replicas.underReplicated());
          return problems;
        });
  }

  private CompletableFuture<Response> judge(
      BiFunction<ReplicaCensus, QuorumStatus, List<String>> rule) {
    Node node = context.running().orElse(null);
    if (node == null) {
      return CompletableFuture.completedFuture(no(NOT_RUNNING));
    }
    return state
        .quorum(node)
        .thenApplyAsync(
            quorum -> {
              List<String> problems =
                  quorum
                      .map(status -> rule.apply(state.replicas(node), status))
                      .orElse(List.of("no controller answers"));
              return problems.isEmpty() ? ok() : no(String.join("; ", problems));
            },
            counter);
  }

  private static void count(List<String> problems, String what, int count) {
    if (count > 0) {
      problems.add(what + ": " + count);
    }
  }

  private static Response ok() {
    return Response.text(200, "ok");
  }

  private static Response no(String reason) {
    return Response.text(503, reason);
  }
}
