import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The load of the script {@code security}. Arguments: plain port, TLS port, the broker's pid, key store, runs, scale. */
final class SecurityBench {

  private static final String HOST = "127.0.0.1";
  private static final String PASSWORD = "benchmark";
  private static final String CIPHER = "TLS_AES_128_GCM_SHA256";
  private static final short METADATA_VERSION = 4;
  private static final int RECORD_BYTES = 1_000;
  private static final int RULES = 10_000;
  private static final int TOPICS_PER_REQUEST = 500;
  private static final int WARM_UP_RUNS = 2;

  private interface Work {
    void run() throws Exception;
  }

  private record Cost(double seconds, double cpuSeconds) {}

  private static int plainPort;
  private static int tlsPort;
  private static ProcessHandle broker;
  private static String store;
  private static int runs;
  private static double scale;
  private static int run;

  public static void main(String[] args) throws Exception {
    plainPort = Integer.parseInt(args[0]);
    tlsPort = Integer.parseInt(args[1]);
    broker = ProcessHandle.of(Long.parseLong(args[2])).orElseThrow();
    store = args[3];
    runs = Integer.parseInt(args[4]);
    scale = Double.parseDouble(args[5]);
    try (Admin admin = Admin.create(client(false))) {
      repeat(() -> {
        transfer(admin, false);
        transfer(admin, true);
      });
      repeat(SecurityBench::handshakes);
      createRules(admin);
      repeat(() -> {
        double unchecked = microsPerTopic(false);
        double checked = microsPerTopic(true);
        figure("Metadata as a super user, broker CPU-µs per topic", unchecked);
        figure("Metadata with 10,000 ACLs, broker CPU-µs per topic", checked);
        figure("one ACL check (the difference), µs", checked - unchecked);
      });
    }
  }

  private static void transfer(Admin admin, boolean tls) throws Exception {
    String kind = tls ? "TLS" : "plain";
    String topic = kind + run;
    int records = (int) (300_000 * scale);
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    try (var producer = new KafkaProducer<>(client(tls), new ByteArraySerializer(), new ByteArraySerializer());
        var consumer = new KafkaConsumer<>(client(tls), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      var record = new ProducerRecord<byte[], byte[]>(topic, new byte[RECORD_BYTES]);
      producer.send(record).get(); // connects
      throughput("produce, " + kind, records, () -> {
        IntStream.range(0, records).forEach(i -> producer.send(record));
        producer.flush();
      });
      TopicPartition partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.position(partition); // connects
      throughput("consume, " + kind, records, () -> {
        while (consumer.position(partition) <= records) {
          consumer.poll(Duration.ofMillis(100));
        }
      });
    }
  }

  private static void throughput(String title, int records, Work work) throws Exception {
    Cost cost = measure(work);
    double bytes = (double) records * RECORD_BYTES;
    figure(title + ", broker CPU-s per GB", cost.cpuSeconds * 1e9 / bytes);
    figure(title + ", MB/s", bytes / 1e6 / cost.seconds);
  }

  /** Four clients connect, ask for the API versions and disconnect. */
  private static void handshakes() throws Exception {
    SSLContext context = context(false);
    byte[] request = frame(ApiKeys.API_VERSIONS, new ApiVersionsRequest.Builder().build((short) 0));
    Callable<ByteBuffer> visit = () -> {
      try (Socket socket = connect(context)) {
        return ask(socket, request);
      }
    };
    int count = (int) (1_000 * scale);
    var clients = Executors.newFixedThreadPool(4);
    try {
      Cost cost = measure(() -> {
        for (var done : clients.invokeAll(Collections.nCopies(count, visit))) {
          done.get();
        }
      });
      figure("full handshakes per second", count / cost.seconds);
      figure("full handshakes per broker CPU-s", count / cost.cpuSeconds);
    } finally {
      clients.shutdown();
    }
  }

  /** One rule for each topic; every second one is a prefix. */
  private static void createRules(Admin admin) throws Exception {
    var entry = new AccessControlEntry("User:CN=bench", "*", AclOperation.READ, AclPermissionType.ALLOW);
    for (int first = 0; first < RULES; first += TOPICS_PER_REQUEST) {
      admin.createAcls(IntStream.range(first, first + TOPICS_PER_REQUEST)
          .mapToObj(i -> i % 2 == 0
              ? new ResourcePattern(ResourceType.TOPIC, topic(i), PatternType.LITERAL)
              : new ResourcePattern(ResourceType.TOPIC, "team-" + i + ".", PatternType.PREFIXED))
          .map(pattern -> new AclBinding(pattern, entry)).toList()).all().get();
    }
    while (admin.describeAcls(AclBindingFilter.ANY).values().get().size() < RULES) {
      Thread.sleep(100);
    }
  }

  private static String topic(int number) {
    return "team-" + number + ".orders";
  }

  /** The topics do not exist, so the broker does little besides the check. Without a certificate, the client is a super user. */
  private static double microsPerTopic(boolean withCertificate) throws Exception {
    List<byte[]> requests = IntStream.iterate(0, first -> first < RULES, first -> first + TOPICS_PER_REQUEST)
        .mapToObj(first -> IntStream.range(first, first + TOPICS_PER_REQUEST).mapToObj(SecurityBench::topic).toList())
        .map(topics -> frame(ApiKeys.METADATA, new MetadataRequest.Builder(topics, false).build(METADATA_VERSION))).toList();
    int count = (int) (800 * scale);
    try (Socket socket = connect(context(withCertificate))) {
      byte[] probe = frame(ApiKeys.METADATA, new MetadataRequest.Builder(List.of(topic(0), topic(1), "other"), false).build(METADATA_VERSION));
      var errors = MetadataResponse.parse(new ByteBufferAccessor(ask(socket, probe)), METADATA_VERSION).errors();
      if (Collections.frequency(errors.values(), Errors.TOPIC_AUTHORIZATION_FAILED) != (withCertificate ? 1 : 0)) {
        throw new IllegalStateException("the ACLs do not apply as intended: " + errors);
      }
      return measure(() -> {
        for (int i = 0; i < count; i++) {
          ask(socket, requests.get(i % requests.size()));
        }
      }).cpuSeconds * 1e6 / count / TOPICS_PER_REQUEST;
    }
  }

  private static byte[] frame(ApiKeys key, AbstractRequest request) {
    ByteBuffer body = request.serializeWithHeader(new RequestHeader(key, request.version(), "bench", 1));
    return ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).array();
  }

  /** Returns the response after its correlation id. */
  private static ByteBuffer ask(Socket socket, byte[] request) throws IOException {
    socket.getOutputStream().write(request);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return ByteBuffer.wrap(in.readNBytes(in.readInt())).position(4);
  }

  /** Each connection has a new host name, so that no session is resumed. */
  private static Socket connect(SSLContext context) throws IOException {
    Socket plain = new Socket(HOST, tlsPort);
    plain.setTcpNoDelay(true);
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, UUID.randomUUID().toString(), tlsPort, true);
    socket.setEnabledCipherSuites(new String[] {CIPHER});
    return socket;
  }

  private static SSLContext context(boolean withCertificate) throws Exception {
    KeyStore loaded = KeyStore.getInstance(new File(store), PASSWORD.toCharArray());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(loaded, PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(loaded);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(withCertificate ? keys.getKeyManagers() : null, trust.getTrustManagers(), null);
    return context;
  }

  private static Map<String, Object> client(boolean tls) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", HOST + ":" + (tls ? tlsPort : plainPort),
        "batch.size", 256 << 10, "auto.offset.reset", "earliest", "receive.buffer.bytes", -1, "send.buffer.bytes", -1));
    if (tls) {
      settings.putAll(Map.of("security.protocol", "SSL", "ssl.truststore.location", store, "ssl.truststore.password", PASSWORD, "ssl.cipher.suites", CIPHER));
    }
    return settings;
  }

  private static void repeat(Work work) throws Exception {
    for (run = -WARM_UP_RUNS; run < runs; run++) {
      work.run();
    }
  }

  private static Cost measure(Work work) throws Exception {
    Duration before = broker.info().totalCpuDuration().orElseThrow();
    long began = System.nanoTime();
    work.run();
    return new Cost((System.nanoTime() - began) / 1e9, broker.info().totalCpuDuration().orElseThrow().minus(before).toNanos() / 1e9);
  }

  private static void figure(String title, double value) {
    if (run >= 0) {
      System.out.printf(Locale.ROOT, "figure %.3f %s%n", value, title);
    }
  }
}
