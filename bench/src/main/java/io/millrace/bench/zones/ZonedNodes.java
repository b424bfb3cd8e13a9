package io.millrace.bench.zones;

import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.cluster.Ports;
import io.millrace.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * One node in each of three racks. Every node has a listener for the clients of each rack, so a
 * packet's port shows whether the packet crosses racks. Racks have the numbers of their nodes.
 */
final class ZonedNodes implements Distribution {
  static final int RACKS = 3;

  private record Listener(int node, int clientRack, int port) {
    String name() {
      return "RACK" + clientRack;
    }

    String address() {
      return "127.0.0.1:" + port;
    }
  }

  private final Distribution product;
  private final List<Listener> listeners = new ArrayList<>();

  ZonedNodes(Distribution product) throws IOException {
    this.product = product;
    for (int node = 1; node <= RACKS; node++) {
      for (int rack = 1; rack <= RACKS; rack++) {
        listeners.add(new Listener(node, rack, Ports.next()));
      }
    }
  }

  /** The address that puts a client into a rack, whether the client knows that or not. */
  String bootstrapIn(int rack) {
    Listener near =
        listeners.stream()
            .filter(one -> one.node() == rack && one.clientRack() == rack)
            .findAny()
            .orElseThrow();
    return near.address();
  }

  /** The ports at which clients reach the nodes of other racks. */
  List<Integer> distantPorts() {
    return listeners.stream()
        .filter(one -> one.node() != one.clientRack())
        .map(Listener::port)
        .toList();
  }

  @Override
  public String name() {
    return product.name();
  }

  @Override
  public Map<String, String> settings(int nodes) {
    return product.settings(nodes);
  }

  @Override
  public void adjust(int id, Properties settings) {
    var addresses = new StringBuilder(settings.getProperty("listeners"));
    var protocols = new StringBuilder("PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    for (Listener listener : listeners) {
      if (listener.node() == id) {
        addresses.append(",%s://%s".formatted(listener.name(), listener.address()));
        protocols.append(",%s:PLAINTEXT".formatted(listener.name()));
      }
    }
    settings.setProperty("listeners", addresses.toString());
    settings.setProperty("listener.security.protocol.map", protocols.toString());
    settings.setProperty("inter.broker.listener.name", "PLAINTEXT");
    settings.setProperty("broker.rack", rackName(id));
  }

  @Override
  public void format(Path config) throws IOException, InterruptedException {
    product.format(config);
  }

  @Override
  public ProcessBuilder command(Path config) {
    ProcessBuilder process = product.command(config);
    process.environment().putAll(SeaweedFs.ENVIRONMENT);
    return process;
  }

  static String rackName(int rack) {
    return "rack-" + rack;
  }
}
