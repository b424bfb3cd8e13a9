package io.millrace.bench.zones;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreRequestTest {
  @Test
  void requests_areClassifiedAsS3BillsThem() {
    Map.of(
            "PUT /bucket/a/b HTTP/1.1", StoreRequest.PUT,
            "POST /bucket/a/b?uploads HTTP/1.1", StoreRequest.PUT,
            "GET /bucket/a/b HTTP/1.1", StoreRequest.GET,
            "HEAD /bucket/a/b HTTP/1.1", StoreRequest.GET,
            "GET /bucket?list-type=2&prefix=a/b HTTP/1.1", StoreRequest.LIST,
            "DELETE /bucket/a/b HTTP/1.1", StoreRequest.DELETE,
            "POST /bucket?delete HTTP/1.1", StoreRequest.DELETE)
        .forEach((line, kind) -> assertThat(StoreRequest.of(line)).as(line).isEqualTo(kind));
  }

  @Test
  void uploadAndDownload_costAsMuchAs290KilobytesBetweenZones() {
    var requests = Map.of(StoreRequest.PUT, 1L, StoreRequest.GET, 1L, StoreRequest.DELETE, 1L);

    assertThat(Measurements.costShare(requests, 290_000)).isCloseTo(1, within(0.01));
    assertThat(Measurements.costShare(requests, -5)).isInfinite();
  }
}
