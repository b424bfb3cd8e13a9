package io.millrace.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy on loopback that delays, refuses and cuts off requests. It leaves the signed
 * headers as they are, and serves one request per connection.
 */
public final class FaultyProxy implements AutoCloseable {
  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

  /** What happens to one request. */
  public enum Fault {
    NONE,
    /** Answers 503. */
    SLOW_DOWN,
    /** Answers 403. */
    DENY,
    /** Answers 200 with an error as the body. */
    ERROR_IN_BODY,
    /** Changes one bit of the request's body. */
    FLIP_BIT,
    /** Sends half of the answer's body. */
    CUT_BODY,
    /** Sends only the answer's headers. */
    DROP_BODY,
    /** Passes the request on, and closes the connection instead of answering. */
    LOSE_ANSWER
  }

  private final int serverPort;
  private final ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong requests = new AtomicLong();
  private volatile Function<String, Fault> faults = request -> Fault.NONE;
  private volatile long delayMs;

  public FaultyProxy(int serverPort) throws IOException {
    this.serverPort = serverPort;
    threads.execute(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  public long requests() {
    return requests.get();
  }

  public void delay(long millis) {
    delayMs = millis;
  }

  /** Chooses a fault by the first line of each request. */
  public void faults(Function<String, Fault> choice) {
    faults = choice;
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        threads.execute(() -> serve(client));
      }
    } catch (IOException | RejectedExecutionException closed) {
      // The proxy has stopped.
    }
  }

  private void serve(Socket client) {
    try (client) {
      client.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(client.getInputStream());
      String head = readHead(in);
      Matcher length = LENGTH.matcher(head);
      byte[] body = new byte[length.find() ? Integer.parseInt(length.group(1)) : 0];
      new DataInputStream(in).readFully(body);
      requests.incrementAndGet();
      Thread.sleep(delayMs);
      Fault fault = faults.apply(head.substring(0, head.indexOf('\r')));
      OutputStream out = client.getOutputStream();
      switch (fault) {
        case SLOW_DOWN -> refuse(out, 503, "SlowDown");
        case DENY -> refuse(out, 403, "AccessDenied");
        case ERROR_IN_BODY -> refuse(out, 200, "InternalError");
        default -> forward(head, body, fault, out);
      }
    } catch (IOException | InterruptedException ended) {
      // The client sees a closed connection.
    }
  }

  private void forward(String head, byte[] body, Fault fault, OutputStream out) throws IOException {
    if (fault == Fault.FLIP_BIT && body.length > 0) {
      body[body.length / 2] ^= 1;
    }
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      server.setTcpNoDelay(true);
      server
          .getOutputStream()
          .write(
              (head.replaceAll("(?im)^connection:.*\r\n", "").strip()
                      + "\r\nConnection: close\r\n\r\n")
                  .getBytes(ISO_8859_1));
      server.getOutputStream().write(body);
      InputStream in = new BufferedInputStream(server.getInputStream());
      String answer = readHead(in);
      if (fault == Fault.LOSE_ANSWER) {
        return;
      }
      out.write(answer.getBytes(ISO_8859_1));
      if (fault == Fault.CUT_BODY) {
        byte[] all = in.readAllBytes();
        out.write(all, 0, all.length / 2);
      } else if (fault != Fault.DROP_BODY) {
        byte[] buffer = new byte[128 << 10];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
          out.write(buffer, 0, count);
        }
      }
    }
  }

  private static void refuse(OutputStream out, int status, String code) throws IOException {
    String body = "<Error><Code>" + code + "</Code><Message>injected</Message></Error>";
    out.write(
        ("HTTP/1.1 "
                + status
                + " Injected\r\nConnection: close\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body)
            .getBytes(ISO_8859_1));
  }

  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
