package io.millrace.client.network;

import io.millrace.client.Metric;
import io.millrace.client.metrics.Meters;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import java.util.concurrent.CompletableFuture;

/** Measures the connections and requests of other links. */
public record MeteredLinks(BrokerLinks links, Meters meters) implements BrokerLinks {
  @Override
  public CompletableFuture<BrokerLink> connect(String host, int port) {
    return links
        .connect(host, port)
        .whenComplete(
            (link, failure) -> {
              if (failure != null) {
                meters.count(Metric.CONNECTION_ERRORS, 1);
              }
            })
        .thenApply(link -> new Link(link, meters));
  }

  @Override
  public void close() {
    links.close();
  }

  private record Link(BrokerLink link, Meters meters) implements BrokerLink {
    @Override
    public boolean isOpen() {
      return link.isOpen();
    }

    @Override
    public CompletableFuture<ResponseMessage> send(
        RequestMessage request, short maxVersion, long timeoutNanos) {
      boolean isFetch = request.apiKey() == ApiKey.FETCH || request.apiKey() == ApiKey.SHARE_FETCH;
      return meters.time(
          isFetch ? Metric.FETCH_LATENCY : Metric.REQUEST_LATENCY,
          Metric.REQUEST_ERRORS,
          () -> link.send(request, maxVersion, timeoutNanos));
    }

    @Override
    public void close() {
      link.close();
    }
  }
}
