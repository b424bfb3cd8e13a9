import java.nio.ByteBuffer;
import java.util.function.Predicate;

/** What {@link QueueBench} needs from a broker. */
interface QueueSystem {

  /** What a queue is used for. */
  enum Kind { PLAIN, DELAYED, KEY_ORDER }

  /** One receiver, used by one thread. */
  interface Receiver extends AutoCloseable {
    /** Waits briefly for messages. Accepts those for which the handler returns true, and releases the others. */
    void poll(Predicate<ByteBuffer> handler) throws Exception;

    /** Waits until the broker has confirmed the acknowledgements. */
    default void confirm() {
      throw new UnsupportedOperationException();
    }

    /** Takes messages without acknowledging them, and returns their number. */
    default int hold() {
      throw new UnsupportedOperationException();
    }
  }

  void create(String queue, Kind kind, int receivers) throws Exception;

  /** Sends without waiting. {@code key} is -1 for none; {@code dueMillis} is 0 for no delay. */
  void send(String queue, int key, long dueMillis, byte[] value) throws Exception;

  /** Waits until all sent messages are stored. */
  void flush() throws Exception;

  /** Opens a receiver of a group that starts with the oldest message. Indexes start at 0. */
  Receiver open(String queue, String group, int index, int perPoll) throws Exception;

  /** The live bytes of all nodes after a garbage collection. */
  long memory() throws Exception;

  /** The output of a command that must succeed. */
  static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes()).strip();
    if (process.waitFor() != 0) {
      throw new IllegalStateException(command[0] + " failed: " + output);
    }
    return output;
  }
}
