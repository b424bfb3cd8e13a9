package io.millrace.protocol.message;

import io.millrace.protocol.ApiKey;

/** A response of the Kafka protocol. */
public interface ResponseMessage extends Message {

  /** The API of this response. */
  ApiKey apiKey();

  /**
   * For how many milliseconds the broker reads no further requests because of a quota (KIP-219).
   */
  default int throttleTimeMs() {
    return 0;
  }

  /** This response with a throttle time, if the version has one. It takes over the records. */
  default ResponseMessage throttled(int millis, short version) {
    return this;
  }
}
