package io.millrace.bench.metadata;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Empty;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * etcd with its defaults, over gRPC. Its two calls use the gRPC library that Ratis brings, which
 * cannot conflict with our Netty. Without generated classes, fields are addressed by number.
 */
public final class EtcdStore implements WatchedStore {
  private static final MethodDescriptor<Empty, Empty> PUT =
      method("etcdserverpb.KV/Put", MethodType.UNARY);
  private static final MethodDescriptor<Empty, Empty> WATCH =
      method("etcdserverpb.Watch/Watch", MethodType.BIDI_STREAMING);
  private static final int RESPONSE_EVENTS = 11;
  private static final int EVENT_ENTRY = 2;
  private static final int ENTRY_VALUE = 5;

  private final Path program;
  private final Ensemble nodes;
  private final List<String> addresses = Ensemble.addresses();
  private final List<ManagedChannel> clients =
      IntStream.range(0, KEYS)
          .mapToObj(client -> connect(addresses.get(client % Ensemble.SIZE)))
          .toList();
  private final ManagedChannel watching = connect(addresses.get(1));

  public EtcdStore(Path program, Path scratch) throws IOException {
    this.program = program;
    this.nodes = new Ensemble(scratch);
  }

  @Override
  public void start() throws Exception {
    List<String> peers = Ensemble.addresses();
    String members =
        IntStream.range(0, Ensemble.SIZE)
            .mapToObj(node -> "node-" + node + "=http://" + peers.get(node))
            .collect(Collectors.joining(","));
    for (int node = 0; node < Ensemble.SIZE; node++) {
      nodes.launch(
          program.toString(),
          "--name=node-" + node,
          "--data-dir=" + nodes.directory(node).resolve("data"),
          "--listen-client-urls=http://" + addresses.get(node),
          "--advertise-client-urls=http://" + addresses.get(node),
          "--listen-peer-urls=http://" + peers.get(node),
          "--initial-advertise-peer-urls=http://" + peers.get(node),
          "--initial-cluster=" + members);
    }
    nodes.await(
        "etcd",
        () -> {
          for (int client = 0; client < KEYS; client++) {
            write(client, 0, 0);
          }
          return true;
        });
  }

  @Override
  public void watch(LongConsumer watcher) throws Exception {
    var created = new CompletableFuture<Void>();
    ClientCalls.asyncBidiStreamingCall(
            watching.newCall(WATCH, CallOptions.DEFAULT.withWaitForReady()),
            new Events(watcher, created))
        .onNext(message(message(name(0)).toByteString()));
    created.get(30, TimeUnit.SECONDS);
  }

  @Override
  public void write(int client, int key, long value) throws Exception {
    ClientCalls.futureUnaryCall(
            clients.get(client).newCall(PUT, CallOptions.DEFAULT),
            message(name(key), ByteString.copyFromUtf8(Long.toString(value))))
        .get(30, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    clients.forEach(ManagedChannel::shutdownNow);
    watching.shutdownNow();
    nodes.close();
  }

  private record Events(LongConsumer watcher, CompletableFuture<Void> created)
      implements StreamObserver<Empty> {
    @Override
    public void onNext(Empty response) {
      created.complete(null);
      for (ByteString event : field(response.toByteString(), RESPONSE_EVENTS)) {
        ByteString entry = field(event, EVENT_ENTRY).get(0);
        watcher.accept(Long.parseLong(field(entry, ENTRY_VALUE).get(0).toStringUtf8()));
      }
    }

    @Override
    public void onError(Throwable failure) {
      created.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }

  private static ByteString name(int key) {
    return ByteString.copyFromUtf8("key-" + key);
  }

  /** A message with these fields, numbered from 1. */
  private static Empty message(ByteString... values) {
    var fields = UnknownFieldSet.newBuilder();
    for (int i = 0; i < values.length; i++) {
      fields.mergeLengthDelimitedField(i + 1, values[i]);
    }
    return Empty.newBuilder().setUnknownFields(fields.build()).build();
  }

  private static List<ByteString> field(ByteString message, int number) {
    try {
      return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  private static MethodDescriptor<Empty, Empty> method(String name, MethodType type) {
    var codec = ProtoUtils.marshaller(Empty.getDefaultInstance());
    return MethodDescriptor.newBuilder(codec, codec).setFullMethodName(name).setType(type).build();
  }

  private static ManagedChannel connect(String address) {
    return NettyChannelBuilder.forTarget(address).usePlaintext().directExecutor().build();
  }
}
