package io.millrace.client.queue;

import io.millrace.client.Admin;
import io.millrace.client.ClientMetrics;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigEntry;
import io.millrace.client.ConfigResource;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Metric;
import io.millrace.client.MillraceException;
import io.millrace.client.OutageException;
import io.millrace.client.Outcome;
import io.millrace.client.Queue;
import io.millrace.client.QueueConfig;
import io.millrace.client.QueueHandler;
import io.millrace.client.QueueMessage;
import io.millrace.client.TopicPartition;
import io.millrace.client.admin.ClusterAdmin;
import io.millrace.client.cluster.ClientRuntime;
import io.millrace.client.consumer.Outages;
import io.millrace.client.consumer.RecordDecoder;
import io.millrace.client.metrics.Meters;
import io.millrace.client.network.Failures;
import io.millrace.client.network.MeteredLinks;
import io.millrace.client.network.NettyLinks;
import io.millrace.common.concurrent.Clock;
import io.millrace.common.concurrent.IdleThreadExecutor;
import io.millrace.common.concurrent.TaskFailures;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.DeadLetterFormat;
import io.millrace.protocol.record.Record;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The implementation of {@link Queue}: starts a {@link Receiver} and waits for it. Thread-safe. */
public final class ShareQueue<K, V> implements Queue<K, V> {

  private static final Logger LOG = LoggerFactory.getLogger(ShareQueue.class);
  private static final String OFFSET_RESET = "share.auto.offset.reset";

  private final QueueConfig config;
  private final Meters meters;
  private final RecordDecoder<K, V> decoder;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  public ShareQueue(QueueConfig config, RecordDecoder<K, V> decoder) {
    this.config = config;
    this.meters = new Meters(config.client().clientId(), Clock.system());
    meters.declare(
        Metric.RECORDS_CONSUMED,
        Metric.FETCH_LATENCY,
        Metric.HANDLER_LATENCY,
        Metric.HANDLER_ERRORS);
    this.decoder = decoder;
  }

  @Override
  public void receiveWithOutcome(QueueHandler.WithOutcome<K, V> handler) {
    if (!started.compareAndSet(false, true)) {
      throw new IllegalStateException("receive was already called; build another queue");
    }
    try {
      prepareGroup();
      if (!stopRequested.isDone()) {
        run(handler);
      }
    } finally {
      stopped.complete(null);
    }
  }

  @Override
  public CompletableFuture<Void> stop() {
    stopRequested.complete(null);
    return started.get() ? stopped.copy() : stopRequested.copy();
  }

  @Override
  public ClientMetrics metrics() {
    return meters;
  }

  private void run(QueueHandler.WithOutcome<K, V> handler) {
    // The queue has its own meters, because they are read before a runtime exists.
    var links = new MeteredLinks(NettyLinks.shared(config.client()), meters);
    ClientRuntime runtime = ClientRuntime.start(config.client(), links, false);
    Receiver receiver =
        new Receiver(
            config,
            runtime.cluster(),
            Uuid.random(runtime.random()).toString(),
            new IdleThreadExecutor(
                config.client().clientId() + "-handler",
                config.concurrency(),
                config.concurrency()),
            (delivery, content) -> handle(delivery, content, handler));
    try {
      runtime.loop().execute(receiver::start);
      stopRequested.thenRun(receiver::stop).exceptionally(TaskFailures::reportIfBug);
      await(receiver.ended());
    } finally {
      runtime.end();
      runtime.awaitEnd();
    }
  }

  private Verdict handle(
      Delivery delivery, Record content, QueueHandler.WithOutcome<K, V> handler) {
    TopicPartition partition = new TopicPartition(config.topic(), delivery.partition().index());
    long start = meters.now();
    try {
      ConsumerRecord<K, V> record = decoder.decode(partition, delivery.batch(), content);
      meters.count(Metric.RECORDS_CONSUMED, 1);
      return Verdict.of(
          Objects.requireNonNull(
              handler.handle(new QueueMessage<>(record, delivery.count())),
              "the handler returned null"));
    } catch (Exception failure) {
      meters.count(Metric.HANDLER_ERRORS, 1);
      if (Outages.isOutage(failure)) {
        LOG.warn(
            "keeping the message until an outage is over partition={} offset={} reason={}",
            partition,
            delivery.offset(),
            failure.getMessage());
        throw new OutageException("the message cannot be handled yet", failure);
      }
      LOG.warn(
          "handler failed, releasing the message partition={} offset={} attempt={}",
          partition,
          delivery.offset(),
          delivery.count(),
          failure);
      return new Verdict(Outcome.RELEASE, DeadLetterFormat.messageOf(failure));
    } finally {
      meters.timeSince(Metric.HANDLER_LATENCY, start);
    }
  }

  /** Kafka's default would skip the messages that were sent before the first receiver started. */
  private void prepareGroup() {
    Admin admin = ClusterAdmin.start(config.client());
    try {
      await(CompletableFuture.anyOf(stopRequested, startAtOldest(admin)));
    } catch (MillraceException failure) {
      if (failure.error() != ErrorCode.GROUP_AUTHORIZATION_FAILED) {
        throw failure;
      }
      LOG.info(
          "not allowed to set {}; a new group skips older messages unless the topic was created as a queue group={}",
          OFFSET_RESET,
          config.groupId());
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private CompletableFuture<Void> startAtOldest(Admin admin) {
    ConfigResource group = ConfigResource.group(config.groupId());
    var change = Map.of(group, List.of(ConfigChange.set(OFFSET_RESET, "earliest")));
    return Objects.requireNonNull(admin.describeConfigs(List.of(group)).get(group))
        .thenCompose(entries ->
            entries.stream().anyMatch(ShareQueue::setsOffsetReset)
                ? CompletableFuture.completedFuture(null)
                : Objects.requireNonNull(admin.alterConfigs(change, false).get(group)));
  }

  private static boolean setsOffsetReset(ConfigEntry entry) {
    return entry.name().equals(OFFSET_RESET) && entry.source() == ConfigEntry.Source.GROUP;
  }

  /** An interrupt stops the queue, and is restored after the wait. */
  private void await(CompletableFuture<?> future) {
    try {
      future.get();
    } catch (InterruptedException e) {
      stopRequested.complete(null);
      try {
        await(future);
      } finally {
        Thread.currentThread().interrupt();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw Failures.of(e);
    }
  }
}
