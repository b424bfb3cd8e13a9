import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Figures of queues. Each figure is one line {@code figure VALUE TITLE}; {@code docs/bench/queues} makes rows of them.
 *
 * <p>Arguments: SYSTEM WORKLOAD ADDRESS PIDS SCALE; PIDS as {@code 1=PID,2=PID}. SCALE multiplies sizes and times.
 */
public final class QueueBench {

  static final int MANY = 500;
  private static final int MESSAGE_BYTES = 100;

  private final List<Long> pids;
  private final QueueSystem system;
  private final boolean isRabbit;
  private final double scale;

  private QueueBench(String[] args) throws Exception {
    pids = Arrays.stream(args[3].split(",")).map(entry -> Long.parseLong(entry.split("=")[1])).toList();
    isRabbit = args[0].equals("rabbitmq");
    // By name, so that the others can be measured without RabbitMQ's client.
    system = isRabbit
        ? (QueueSystem) Class.forName("QuorumQueues").getDeclaredConstructor(String.class).newInstance(args[2])
        : new ShareGroupQueues(args[2], pids);
    scale = Double.parseDouble(args[4]);
  }

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    QueueBench bench = new QueueBench(args);
    switch (args[1]) {
      case "throughput" -> bench.throughput();
      case "latency" -> bench.latency();
      case "delay" -> bench.delay();
      case "key-order" -> bench.keyOrder();
      case "memory-in-flight" -> bench.memoryInFlight();
      case "memory-delayed" -> bench.memoryDelayed();
      default -> throw new IllegalArgumentException("no workload " + args[1]);
    }
    System.exit(0);
  }

  // Each case is a new group that reads the same backlog.

  private void throughput() throws Exception {
    int backlog = scaled(3_000_000);
    system.create("backlog", QueueSystem.Kind.PLAIN, 0);
    fill("backlog", backlog, 0);
    for (int perPoll : new int[] {1, MANY}) {
      drain(backlog, 8, perPoll, false);
      for (int receivers : new int[] {1, 16, 64}) {
        drain(backlog, receivers, perPoll, true);
      }
    }
  }

  private void drain(int backlog, int receivers, int perPoll, boolean report) throws Exception {
    LongAdder received = new LongAdder();
    try (Receivers all = new Receivers("backlog", receivers, perPoll, counting(received))) {
      require("a first message", () -> received.sum() > 0);
      await(scaled(2_000), () -> received.sum() > backlog * 0.3);
      long before = received.sum();
      double cpuBefore = cpuSeconds();
      double seconds = await(scaled(4_000), () -> received.sum() > backlog * 0.8);
      long count = received.sum() - before;
      if (report) {
        String which = receivers + (receivers == 1 ? " receiver, " : " receivers, ") + perPoll + " per poll: ";
        figure(which + "messages/s", count / seconds);
        figure(which + "broker CPU-s per million", (cpuSeconds() - cpuBefore) * 1e6 / count);
      }
    }
  }

  // From the planned time of a send until the broker has confirmed the accept, at 200 messages/s.

  private void latency() throws Exception {
    system.create("latency", QueueSystem.Kind.PLAIN, 0);
    List<Double> millis = Collections.synchronizedList(new ArrayList<>());
    Step step = receiver -> {
      List<Long> planned = new ArrayList<>();
      receiver.poll(message -> planned.add(message.getLong()));
      if (!planned.isEmpty()) {
        receiver.confirm();
        planned.forEach(nanos -> millis.add((System.nanoTime() - nanos) / 1e6));
      }
    };
    try (Receivers all = new Receivers("latency", 4, 10, step)) {
      for (int count : new int[] {scaled(800), scaled(1_600)}) { // the first round warms up
        millis.clear();
        long began = System.nanoTime();
        for (int i = 0; i < count; i++) {
          long planned = began + i * 5_000_000L;
          waitUntil(planned);
          system.send("latency", -1, 0, message().putLong(planned).array());
        }
        require("all messages", () -> millis.size() >= count);
      }
    }
    percentiles("send to accept", millis.stream().mapToDouble(each -> each).toArray());
  }

  // Messages that become due evenly over a minute. One that never arrives counts as infinitely late. Ten seconds at the same rate
  // come first, to warm up the JVMs; they have a figure of their own.

  private void delay() throws Exception {
    int warmUp = delayedMessages() / 6;
    int count = warmUp + delayedMessages();
    int spanMillis = scaled(70_000);
    system.create("delay", QueueSystem.Kind.DELAYED, 0);
    double[] late = new double[count];
    Arrays.fill(late, Double.POSITIVE_INFINITY);
    LongAdder received = new LongAdder();
    Step step = receiver -> receiver.poll(message -> {
      int index = message.getInt();
      late[index] = Math.min(late[index], System.currentTimeMillis() - message.getLong());
      received.increment();
      return true;
    });
    try (Receivers all = new Receivers("delay", 4, MANY, step)) {
      long first = System.currentTimeMillis() + scaled(30_000); // after the last one is sent
      for (int i = 0; i < count; i++) {
        long due = first + (long) i * spanMillis / count;
        system.send("delay", -1, due, message().putInt(i).putLong(due).array());
      }
      system.flush();
      figure("delayed: from the last send until the first is due, s", (first - System.currentTimeMillis()) / 1e3);
      await(first + spanMillis + 10_000 - System.currentTimeMillis(), () -> received.sum() >= count);
    }
    figure("delayed: messages, sent in the order of their times", count - warmUp);
    figure("delayed: early", Arrays.stream(late).filter(each -> each < 0).count());
    figure("delayed: missing 10 s after the last was due", Arrays.stream(late).filter(Double::isInfinite).count());
    percentiles("delayed: late by", Arrays.copyOfRange(late, warmUp, count));
    percentiles("delayed, while warming up: late by", Arrays.copyOf(late, warmUp));
  }

  /** RabbitMQ gets fewer, to keep the series short. */
  private int delayedMessages() {
    return scaled(isRabbit ? 50_000 : 1_000_000);
  }

  // Each key has two messages close together, so that receivers would overtake each other without key order.

  private void keyOrder() throws Exception {
    for (int perPoll : new int[] {1, 10}) {
      LongAdder outOfOrder = new LongAdder();
      double sixteen = keyOrderRate(16, perPoll, scaled(10_000), outOfOrder);
      double one = keyOrderRate(1, perPoll, scaled(200), outOfOrder);
      String which = "key order, " + perPoll + " per poll: ";
      figure(which + "messages/s, 1 receiver", one);
      figure(which + "messages/s, 16 receivers", sixteen);
      figure(which + "16 receivers to 1", sixteen / one);
      figure(which + "messages out of order", outOfOrder.sum());
    }
  }

  private double keyOrderRate(int receivers, int perPoll, int keys, LongAdder outOfOrder) throws Exception {
    String queue = "keys-" + receivers + "-" + perPoll;
    system.create(queue, QueueSystem.Kind.KEY_ORDER, receivers);
    List<Integer> order = new ArrayList<>();
    Random random = new Random(1);
    for (int i = 0; i < 2 * keys; i++) {
      order.add(Math.max(0, i - random.nextInt(32)), i / 2);
    }
    int[] sent = new int[keys];
    for (int key : order) {
      system.send(queue, key, 0, message().putInt(key).putInt(sent[key]++).array());
    }
    system.flush();
    AtomicIntegerArray done = new AtomicIntegerArray(keys);
    LongAdder accepted = new LongAdder();
    Step step = receiver -> receiver.poll(message -> {
      int key = message.getInt();
      if (done.get(key) != message.getInt()) {
        outOfOrder.increment();
      }
      waitUntil(System.nanoTime() + 10_000_000);
      if (ThreadLocalRandom.current().nextInt(100) == 0) {
        return false;
      }
      done.incrementAndGet(key);
      accepted.increment();
      return true;
    });
    try (Receivers all = new Receivers(queue, receivers, perPoll, step)) {
      require("a first message", () -> accepted.sum() > 0);
      long before = accepted.sum();
      double seconds = await(25_000, () -> accepted.sum() >= order.size());
      return (accepted.sum() - before) / seconds;
    }
  }

  // The difference between 16 receivers that hold 499 messages each, and the same number that hold one.

  private void memoryInFlight() throws Exception {
    system.create("held", QueueSystem.Kind.PLAIN, 0);
    fill("held", 20_000, 0);
    Holding few = hold(1);
    Holding many = hold(MANY - 1);
    figure("in flight: messages held", many.messages);
    figure("in flight: bytes of memory per message", (many.bytes - few.bytes) / (double) (many.messages - few.messages));
  }

  private record Holding(long messages, long bytes) {}

  private Holding hold(int each) throws Exception {
    LongAdder held = new LongAdder();
    Set<QueueSystem.Receiver> holders = ConcurrentHashMap.newKeySet();
    CountDownLatch measured = new CountDownLatch(1);
    Step step = receiver -> {
      if (holders.contains(receiver)) {
        measured.await();
        return;
      }
      int count = receiver.hold();
      held.add(count);
      if (count > 0) {
        holders.add(receiver);
      }
    };
    try (Receivers all = new Receivers("held", 16, each, step)) {
      await(10_000, () -> holders.size() == 16);
      try {
        return new Holding(held.sum(), system.memory());
      } finally {
        measured.countDown();
      }
    }
  }

  // When the due messages behind the delayed ones have arrived, the broker knows all delayed ones.

  private void memoryDelayed() throws Exception {
    int count = delayedMessages();
    system.create("parked", QueueSystem.Kind.DELAYED, 0);
    LongAdder received = new LongAdder();
    try (Receivers all = new Receivers("parked", 4, MANY, counting(received))) {
      fill("parked", 4, 0);
      require("the first messages", () -> received.sum() >= 4);
      long before = system.memory();
      fill("parked", count, System.currentTimeMillis() + 3_600_000);
      fill("parked", 4, 0);
      require("the due messages", () -> received.sum() >= 8);
      figure("delayed: bytes of memory per message", (system.memory() - before) / (double) count);
    }
  }

  private interface Step {
    void run(QueueSystem.Receiver receiver) throws Exception;
  }

  /** The receivers of a new group. Each repeats a step on its own thread. */
  private final class Receivers implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed;

    Receivers(String queue, int count, int perPoll, Step step) throws Exception {
      for (int i = 0; i < count; i++) {
        QueueSystem.Receiver receiver = system.open(queue, queue + "-" + count + "-" + perPoll, i, perPoll);
        threads.add(new Thread(() -> {
          try (receiver) {
            while (!closed) {
              step.run(receiver);
            }
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        }));
      }
      threads.forEach(Thread::start);
    }

    @Override
    public void close() throws InterruptedException {
      closed = true;
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }

  private static Step counting(LongAdder received) {
    return receiver -> receiver.poll(message -> {
      received.increment();
      return true;
    });
  }

  /** Sends messages that are due a millisecond apart, or at once if the time is 0. */
  private void fill(String queue, int count, long firstDueMillis) throws Exception {
    byte[] value = message().array();
    for (int i = 0; i < count; i++) {
      system.send(queue, -1, firstDueMillis == 0 ? 0 : firstDueMillis + i, value);
    }
    system.flush();
  }

  private static ByteBuffer message() {
    return ByteBuffer.allocate(MESSAGE_BYTES);
  }

  private int scaled(int value) {
    return (int) Math.ceil(value * scale);
  }

  private double cpuSeconds() {
    return pids.stream().mapToLong(pid -> ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow().toMillis()).sum() / 1e3;
  }

  /** Waits for a condition or until the time is over, and returns the seconds that have passed. */
  private static double await(long millis, BooleanSupplier condition) throws InterruptedException {
    long began = System.nanoTime();
    while (!condition.getAsBoolean() && System.nanoTime() - began < millis * 1_000_000) {
      Thread.sleep(10);
    }
    return (System.nanoTime() - began) / 1e9;
  }

  private static void require(String what, BooleanSupplier condition) throws InterruptedException {
    await(60_000, condition);
    if (!condition.getAsBoolean()) {
      throw new IllegalStateException("waited a minute for " + what);
    }
  }

  private static void waitUntil(long nanos) {
    while (nanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }

  private static void percentiles(String title, double[] millis) {
    Arrays.sort(millis);
    figure(title + ", p50, ms", millis[millis.length / 2]);
    figure(title + ", p99, ms", millis[(int) (millis.length * 0.99)]);
  }

  private static void figure(String title, double value) {
    System.out.printf(Locale.ROOT, "figure %.4f %s%n", value, title);
  }
}
