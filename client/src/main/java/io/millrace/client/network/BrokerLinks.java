package io.millrace.client.network;

import java.util.concurrent.CompletableFuture;

/** Creates links. Separates the client's logic from Netty. */
public interface BrokerLinks {

  /**
   * Connects and negotiates versions; fails after the connect timeout. May complete on any thread.
   */
  CompletableFuture<BrokerLink> connect(String host, int port);

  /** Releases the resources that the links share. */
  void close();
}
