package io.millrace.protocol.legacy;

import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import org.jspecify.annotations.Nullable;

/** Translates between one private API and the API of Kafka that carried it. */
public interface LegacyForm {

  /** The old form of a request. Drops the fields that it did not have. */
  RequestMessage wrap(PrivateRequest request);

  /** The old form of the answer to a request. */
  ResponseMessage wrap(PrivateRequest request, PrivateResponse response);

  /** The private request inside one of Kafka's, or null if it does not have this form. */
  @Nullable PrivateRequest unwrap(RequestMessage carrier);

  /** The answer of an old broker in its new form. */
  PrivateResponse unwrap(PrivateRequest request, ResponseMessage carrier);
}
