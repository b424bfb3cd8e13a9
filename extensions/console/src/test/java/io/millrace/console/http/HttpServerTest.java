package io.millrace.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.console.HttpNodes;
import io.millrace.console.RawHttp;
import io.millrace.console.RawHttp.Answer;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpServerTest {
  private static final int BODY = 100_000;
  private static final Duration LONG = Duration.ofMinutes(1);

  record Sent(long offset, @Nullable Object value) {}

  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : open) {
      one.close();
    }
  }

  private RawHttp serve(Duration requestTime) throws IOException {
    Router router = new Router();
    router.get(
        "/names/{name}", request -> List.of(request.path("name"), request.query("q").orElse("")));
    router.post("/echo", request -> request.body(Sent.class));
    router.get(
        "/large",
        request ->
            Response.bytes(200, "text/plain", new byte[20 << 20]).asDownload("a\"\r\nb.txt"));
    HttpServer server =
        new HttpServer(
            "test-http",
            new HttpLimits(8, 1_000, BODY, BODY / 2, requestTime, LONG),
            null,
            request -> {
              try {
                Object result =
                    Objects.requireNonNull(router.resolve(request).handler().handle(request));
                return CompletableFuture.completedFuture(
                    result instanceof Response response ? response : Response.json(200, result));
              } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
              }
            });
    open.add(server);
    return RawHttp.plain(server.bind("localhost", 0));
  }

  @Test
  void namesInPathAndQuery_arriveUnchanged() throws IOException {
    assertThat(serve(LONG).get("/names/a%2Fb+%25%3F?q=ü;%26").body())
        .isEqualTo("[\"a/b+%?\",\"ü;&\"]");
  }

  @Test
  void largeNumbers_stayExact() throws IOException {
    assertThat(
            serve(LONG)
                .send(
                    "POST",
                    "/echo",
                    "{\"offset\":9007199254740993,\"value\":0.12345678901234567890}")
                .body())
        .isEqualTo("{\"offset\":\"9007199254740993\",\"value\":0.12345678901234567890}");
  }

  @Test
  void badJson_isExplainedWithoutQuotingIt() throws IOException {
    RawHttp http = serve(LONG);
    Map.of(
            "{\"value\":hunter2}",
            "line 1",
            "{\"offset\":\"hunter2\"}",
            "'offset'",
            "{\"ofset\":1}",
            "Unknown field",
            "null",
            "JSON object",
            "",
            "JSON object",
            "{\"value\":" + "[".repeat(5_000),
            "too complex")
        .forEach(
            (body, hint) -> {
              Answer answer = http.send("POST", "/echo", body);
              assertThat(answer.status()).isEqualTo(400);
              assertThat(answer.body()).contains(hint).doesNotContain("hunter2", "io.millrace");
            });
  }

  @Test
  void oversizedAndMalformedRequests_areRefusedBeforeTheyEnd() throws IOException {
    RawHttp http = serve(LONG);
    String post = "POST /echo HTTP/1.1\r\n";

    assertThat(http.exchange(post + "Content-Length: 5000000000\r\n\r\n").body())
        .contains("5000000000", "limit is " + BODY);
    assertThat(
            http.exchange(
                    post + "Transfer-Encoding: chunked\r\n\r\nfffff\r\n" + "x".repeat(2 * BODY))
                .status())
        .isIn(413, 503);
    assertThat(http.exchange(post + "Content-Encoding: gzip\r\nContent-Length: 5\r\n\r\n").status())
        .isEqualTo(415);
    assertThat(http.exchange(post + "X: " + "x".repeat(2_000)).status()).isEqualTo(431);
    assertThat(http.exchange("hello\r\n").status()).isEqualTo(400);
    assertThat(http.get("/names/%zz").status()).isEqualTo(400);
    assertThat(http.get("/echo").header("Allow")).isEqualTo("POST");
  }

  @Test
  void slowRequest_isRefused() throws IOException {
    RawHttp http = serve(Duration.ofSeconds(1));

    assertThat(http.exchange("GET /names/a HT").status()).isEqualTo(408);
    assertThat(http.exchange("POST /echo HTTP/1.1\r\nContent-Length: 5\r\n\r\n{").status())
        .isEqualTo(408);
  }

  @Test
  void silentConnections_makeRoomForNewOnes() throws IOException {
    RawHttp http = serve(LONG);
    try (Socket oldest = http.open("")) {
      for (int i = 0; i < 20; i++) {
        open.add(http.open(""));
      }

      assertThat(http.get("/names/a").status()).isEqualTo(200);
      assertThat(oldest.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void unreadResponse_holdsBackOnlyLargeOnesUntilItsClientLeaves() throws IOException {
    RawHttp http = serve(LONG);
    try (Socket slow = http.open("GET /large HTTP/1.1\r\n\r\n")) {
      assertThat(slow.getInputStream().read()).isEqualTo('H');

      assertThat(http.get("/large").status()).isEqualTo(503);
      assertThat(http.get("/names/a").status()).isEqualTo(200);
    }
    HttpNodes.eventually(
        () ->
            assertThat(http.get("/large").header("Content-Disposition"))
                .isEqualTo("attachment; filename=\"a___b.txt\""));
  }

  @Test
  void connection_isReusedUnlessItsClientPipelines() throws IOException {
    String get = "GET /names/a HTTP/1.1\r\n\r\n";
    try (Socket socket = serve(LONG).open(get)) {
      assertThat(Answer.readFrom(socket).header("Connection")).isEmpty();
      socket.getOutputStream().write((get + get).getBytes(UTF_8));
      assertThat(Answer.readFrom(socket).header("Connection")).isEqualTo("close");
    }
  }

  @Test
  void evenErrors_forbidScriptsFramesAndSniffing() throws IOException {
    assertThat(serve(LONG).get("/missing").head())
        .contains("404", "default-src 'self'; frame-ancestors 'none'", "nosniff", "no-store")
        .doesNotContainIgnoringCase("Access-Control");
  }
}
