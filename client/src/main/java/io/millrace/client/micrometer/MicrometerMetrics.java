package io.millrace.client.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.millrace.client.ClientMetrics;
import io.millrace.client.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Publishes a client's metrics with the tag {@code client.id}. {@link Metric#RECORDS_SENT} becomes
 * {@code millrace.client.records.sent}. Clients in one registry need different ids.
 *
 * <pre>{@code
 * new MicrometerMetrics(producer.metrics()).bindTo(registry);
 * }</pre>
 */
public final class MicrometerMetrics implements MeterBinder, AutoCloseable {
  private final ClientMetrics metrics;
  private final List<Runnable> removals = new ArrayList<>();

  public MicrometerMetrics(ClientMetrics metrics) {
    this.metrics = metrics;
  }

  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    for (Metric metric : metrics.available()) {
      Meter meter = register(metric, registry);
      removals.add(() -> registry.remove(meter));
    }
  }

  private Meter register(Metric metric, MeterRegistry registry) {
    String name = "millrace.client." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.');
    Tags tags = Tags.of("client.id", metrics.clientId());
    return switch (metric.type()) {
      case COUNTER ->
          FunctionCounter.builder(name, metrics, source -> (double) source.value(metric))
              .description(metric.description())
              .tags(tags)
              .register(registry);
      case GAUGE ->
          Gauge.builder(name, metrics, source -> (double) source.value(metric))
              .description(metric.description())
              .tags(tags)
              .register(registry);
      case TIMER -> {
        Timer timer =
            Timer.builder(name).description(metric.description()).tags(tags).register(registry);
        metrics.addListener(metric, timer::record);
        yield timer;
      }
    };
  }

  /** Removes the meters, so that another client with the same id can take their place. */
  @Override
  public synchronized void close() {
    removals.forEach(Runnable::run);
    removals.clear();
  }
}
