package io.millrace.protocol.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports for nodes whose peers must know them before they listen. They are below the ephemeral port
 * range (32768 and up on Linux), so that no client takes one meanwhile.
 *
 * <p>A port looks free until its node starts, and again while that node is stopped. So each process
 * takes its ports from a block of its own, which it claims by binding the block's last port.
 */
public final class FreePorts {
  private static final int FIRST = 10_000;
  private static final int BLOCKS = 220;
  private static final int BLOCK_SIZE = 100;

  /** Older blocks are given up, so that a process that runs for long leaves some to others. */
  private static final int KEPT_CLAIMS = 5;

  /** Shared, so that no caller in this process gets the port of another's stopped node. */
  private static final FreePorts OF_PROCESS =
      new FreePorts(ThreadLocalRandom.current().nextInt(BLOCKS));

  // Guarded by this.
  private final Queue<Socket> claims = new ArrayDeque<>();
  private int nextBlock;
  private int nextPort;
  private int claimedPort;

  FreePorts(int firstBlock) {
    nextBlock = firstBlock;
  }

  /** Distinct ports that are free now. */
  public static List<Integer> find(int count) {
    return OF_PROCESS.take(count);
  }

  public static int find() {
    return find(1).get(0);
  }

  synchronized List<Integer> take(int count) {
    List<Integer> ports = new ArrayList<>();
    int triedBlocks = 0;
    while (ports.size() < count) {
      if (nextPort < claimedPort) {
        int port = nextPort++;
        if (isFree(port)) {
          ports.add(port);
        }
      } else if (++triedBlocks < BLOCKS) {
        tryNextBlock();
      } else {
        throw new IllegalStateException("no " + count + " free ports from " + FIRST);
      }
    }
    return ports;
  }

  private void tryNextBlock() {
    int first = FIRST + nextBlock * BLOCK_SIZE;
    nextBlock = (nextBlock + 1) % BLOCKS;
    Socket claim = new Socket();
    try {
      claim.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first + BLOCK_SIZE - 1));
    } catch (IOException taken) {
      release(claim);
      return;
    }
    nextPort = first;
    claimedPort = claim.getLocalPort();
    claims.add(claim);
    if (claims.size() > KEPT_CLAIMS) {
      release(claims.remove());
    }
  }

  private static void release(Socket claim) {
    try {
      claim.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
