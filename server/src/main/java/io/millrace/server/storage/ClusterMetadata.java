package io.millrace.server.storage;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.ControllerRequest;
import io.millrace.metadata.request.Result;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Reads and changes the cluster's metadata. */
public interface ClusterMetadata {

  MetadataImage image();

  /** Returns when {@link #image} has the change. Throws the controller's reason for a refusal. */
  void change(ControllerRequest<Result> request) throws IOException;

  static ClusterMetadata of(MetadataClient client) {
    return new ClusterMetadata() {
      @Override
      public MetadataImage image() {
        return client.image();
      }

      @Override
      public void change(ControllerRequest<Result> request) throws IOException {
        Result result = Blocking.await(client.send(request, TimeUnit.SECONDS.toNanos(30)));
        if (!result.isOk()) {
          throw new IOException(result.message());
        }
      }
    };
  }
}
