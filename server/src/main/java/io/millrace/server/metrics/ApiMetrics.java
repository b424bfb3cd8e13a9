package io.millrace.server.metrics;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** The requests of one API. Any thread. */
public final class ApiMetrics {
  private final ApiKey api;
  private final LongAdder requests = new LongAdder();
  private final Durations durations = new Durations();
  private final Map<ErrorCode, LongAdder> errors = new ConcurrentHashMap<>();

  ApiMetrics(ApiKey api) {
    this.api = api;
  }

  void arrived() {
    requests.increment();
  }

  long requests() {
    return requests.sum();
  }

  public Durations durations() {
    return durations;
  }

  public void failed(ErrorCode error) {
    errors.computeIfAbsent(error, first -> new LongAdder()).increment();
  }

  public long failures() {
    return errors.values().stream().mapToLong(LongAdder::sum).sum();
  }

  void collect(Consumer<Metric.Sample> out) {
    if (requests() > 0) {
      out.accept(Metric.REQUESTS.with(api.apiName()).at(requests()));
      out.accept(durations.sample(Metric.REQUEST_DURATION_SECONDS.with(api.apiName())));
      errors.forEach(
          (error, count) ->
              out.accept(Metric.REQUEST_ERRORS.with(api.apiName(), error.name()).at(count.sum())));
    }
  }
}
