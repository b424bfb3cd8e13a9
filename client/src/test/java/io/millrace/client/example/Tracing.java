package io.millrace.client.example;

import io.millrace.client.ProducerInterceptor;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordHandler;
import io.millrace.client.RecordHeader;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Carries a trace from a producer to a consumer, in the headers of each record. */
public record Tracing(Tracer tracer, TextMapPropagator propagator) {

  /** A span from each send to its acknowledgement. */
  public <K, V> ProducerInterceptor<K, V> sends() {
    return (record, result) -> {
      Span span =
          tracer.spanBuilder("send " + record.topic()).setSpanKind(SpanKind.PRODUCER).startSpan();
      result.whenComplete(
          (sent, failure) -> {
            if (failure != null) {
              span.recordException(failure).setStatus(StatusCode.ERROR);
            }
            span.end();
          });
      List<RecordHeader> headers = new ArrayList<>(record.headers());
      headers.removeIf(header -> propagator.fields().contains(header.key())); // of an earlier hop
      propagator.inject(
          Context.current().with(span),
          headers,
          (carrier, key, value) -> headers.add(RecordHeader.of(key, value)));
      return new ProducerRecord<>(
          record.topic(),
          record.partition(),
          record.timestamp(),
          record.key(),
          record.value(),
          headers);
    };
  }

  /** Runs a handler in a span whose parent is the send. */
  @SuppressWarnings("try")
  public <K, V> RecordHandler<K, V> around(RecordHandler<K, V> handler) {
    return record -> {
      Context sender = propagator.extract(Context.root(), record.headers(), new HeaderGetter());
      Span span =
          tracer
              .spanBuilder("process " + record.topic())
              .setSpanKind(SpanKind.CONSUMER)
              .setParent(sender)
              .startSpan();
      try (var ignored = sender.with(span).makeCurrent()) {
        handler.handle(record);
      } catch (Exception failure) {
        span.recordException(failure).setStatus(StatusCode.ERROR);
        throw failure;
      } finally {
        span.end();
      }
    };
  }

  private static final class HeaderGetter implements TextMapGetter<List<RecordHeader>> {
    @Override
    @SuppressWarnings("deprecation") // older versions of OpenTelemetry require it
    public Iterable<String> keys(List<RecordHeader> headers) {
      return headers.stream().map(RecordHeader::key).toList();
    }

    @Override
    public @Nullable String get(@Nullable List<RecordHeader> headers, String key) {
      return headers == null
          ? null
          : headers.stream()
              .filter(header -> header.key().equals(key))
              .findFirst()
              .map(RecordHeader::text)
              .orElse(null);
    }
  }
}
