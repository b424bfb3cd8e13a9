package io.millrace.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/** An HTTP client that sends exactly what it is told to, on one connection per request. */
public record RawHttp(SocketFactory sockets, int port, Map<String, String> headers) {
  /**
   * @param head the status line and the headers
   */
  public record Answer(int status, String head, String body) {
    public static Answer readFrom(Socket socket) throws IOException {
      InputStream in = socket.getInputStream();
      StringBuilder head = new StringBuilder();
      while (head.indexOf("\r\n\r\n") < 0) {
        int next = in.read();
        if (next < 0) {
          throw new java.io.EOFException("closed after: " + head);
        }
        head.append((char) next);
      }
      Answer start = new Answer(Integer.parseInt(head.substring(9, 12)), head.toString(), "");
      byte[] body = in.readNBytes(Integer.parseInt("0" + start.header("Content-Length")));
      return new Answer(start.status, start.head, new String(body, UTF_8));
    }

    /** Empty if it is missing. */
    public String header(String name) {
      Matcher line = Pattern.compile("(?im)^" + name + ": (.*)$").matcher(head);
      return line.find() ? line.group(1) : "";
    }

    public JsonNode json() {
      try {
        return new ObjectMapper().readTree(body);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  public static RawHttp plain(int port) {
    return new RawHttp(
        SocketFactory.getDefault(),
        port,
        Map.of("Host", "localhost:" + port, "Content-Type", "application/json"));
  }

  public RawHttp over(SSLContext tls) {
    return new RawHttp(tls.getSocketFactory(), port, headers);
  }

  public RawHttp with(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new RawHttp(sockets, port, more);
  }

  public RawHttp as(String user, String password) {
    return with(
        "Authorization",
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
  }

  public Answer get(String path) {
    return send("GET", path, "");
  }

  public Answer send(String method, String path, String body) {
    StringBuilder text = new StringBuilder(method + " " + path + " HTTP/1.1\r\n");
    headers.forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
    return exchange(text + "Content-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n" + body);
  }

  public Answer exchange(String text) {
    try (Socket socket = open(text)) {
      return Answer.readFrom(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Socket open(String text) throws IOException {
    Socket socket = sockets.createSocket("localhost", port);
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }
}
