import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * RabbitMQ's quorum queues, with the usual patterns for what Debian's version lacks. A delayed message expires in a second queue and is dead-lettered
 * into the first; this only works for messages that are sent in the order of their times. For key order, each receiver has its own queue.
 */
final class QuorumQueues implements QueueSystem {

  /** The delay counts from a message's arrival, so few may be on their way. */
  private static final int MAX_UNCONFIRMED = 200;

  private final ConnectionFactory factory = new ConnectionFactory();
  private final Channel sender;
  private final Map<String, Integer> parts = new HashMap<>();
  private int sent;

  QuorumQueues(String address) throws Exception {
    factory.setUri("amqp://" + address);
    sender = factory.newConnection().createChannel();
    sender.confirmSelect();
  }

  @Override
  public void create(String queue, Kind kind, int receivers) throws Exception {
    parts.put(queue, kind == Kind.KEY_ORDER ? receivers : 1);
    for (int i = 0; i < parts.get(queue); i++) {
      // Without a delivery limit, a released message would go to the back of the queue.
      sender.queueDeclare(part(queue, i), true, false, false, Map.of("x-queue-type", "quorum", "x-delivery-limit", 5));
    }
    if (kind == Kind.DELAYED) {
      sender.queueDeclare(queue + "-waiting", true, false, false, Map.of("x-queue-type", "quorum", "x-dead-letter-exchange", "",
          "x-dead-letter-routing-key", part(queue, 0), "x-dead-letter-strategy", "at-least-once", "x-overflow", "reject-publish"));
    }
  }

  private String part(String queue, int number) {
    return queue + "-" + Math.floorMod(number, parts.get(queue));
  }

  @Override
  public void send(String queue, int key, long dueMillis, byte[] value) throws Exception {
    var properties = new AMQP.BasicProperties.Builder().deliveryMode(2);
    if (dueMillis > 0) {
      properties.expiration(Long.toString(Math.max(0, dueMillis - System.currentTimeMillis())));
    }
    sender.basicPublish("", dueMillis > 0 ? queue + "-waiting" : part(queue, key), properties.build(), value);
    if (dueMillis > 0 && ++sent % MAX_UNCONFIRMED == 0) {
      flush();
    }
  }

  @Override
  public void flush() throws Exception {
    sender.waitForConfirmsOrDie(60_000);
  }

  @Override
  public Receiver open(String queue, String group, int index, int perPoll) throws Exception {
    Connection connection = factory.newConnection();
    Channel channel = connection.createChannel();
    BlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
    channel.basicQos(perPoll);
    channel.basicConsume(part(queue, index), false, (tag, delivery) -> arrived.add(delivery), tag -> {});
    return new Receiver() {
      @Override
      public void poll(Predicate<ByteBuffer> handler) throws Exception {
        Delivery delivery = arrived.poll(200, TimeUnit.MILLISECONDS);
        if (delivery == null) {
          return;
        }
        if (handler.test(ByteBuffer.wrap(delivery.getBody()))) {
          channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        } else {
          channel.basicReject(delivery.getEnvelope().getDeliveryTag(), true);
        }
      }

      @Override
      public void close() throws Exception {
        connection.close();
      }
    };
  }

  @Override
  public long memory() throws Exception {
    return Long.parseLong(QueueSystem.run(System.getProperty("peer"), "memory", System.getProperty("directory")));
  }
}
