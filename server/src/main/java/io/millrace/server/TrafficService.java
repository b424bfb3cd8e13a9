package io.millrace.server;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.DescribeRackTrafficRequest;
import io.millrace.protocol.message.DescribeRackTrafficResponse;
import io.millrace.server.handler.Route;
import io.millrace.server.measure.RackMeter;
import io.millrace.server.measure.RackRates;
import io.millrace.server.measure.SmallBatches;
import io.millrace.server.network.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Measures the traffic between racks, if the broker has one, and watches the producers of relayed
 * topics.
 */
record TrafficService(NodeContext context, BrokerRuntime broker, Supplier<MetadataImage> image)
    implements NodeService {

  @Override
  public void start() {
    var batches =
        new SmallBatches(context.nodeId(), image, broker.settings()::isRelayed, context.clock());
    context.parts().add(SmallBatches.class, batches);
    context.health().add("the batches of producers", batches::report);

    Supplier<DescribeRackTrafficResponse> answer =
        context
            .config()
            .quorum()
            .rack()
            .map(this::measure)
            .orElse(() -> DescribeRackTrafficResponse.builder().build());
    broker
        .dispatcher()
        .add(
            List.of(
                Route.of(
                    ApiKey.DESCRIBE_RACK_TRAFFIC,
                    DescribeRackTrafficRequest.class,
                    (caller, request) ->
                        CompletableFuture.completedFuture(Reply.of(answer.get())))));
  }

  private Supplier<DescribeRackTrafficResponse> measure(String rack) {
    var meter = new RackMeter(rack, image, broker.settings());
    context.parts().add(RackMeter.class, meter);
    context.metrics().add(meter);
    var rates = new RackRates(meter, context.clock());
    rates.start(context.loops().start("rack-traffic"));
    return rates::describe;
  }
}
