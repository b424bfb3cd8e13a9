package io.millrace.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.millrace.api.Internal;
import io.millrace.schemas.InvalidPayloadException;
import io.millrace.schemas.text.JsonText;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;

/** Converts the messages of one type, without indexes in front of them. Thread-safe. */
@Internal
public final class MessageType {
  private final Descriptor descriptor;
  private final MessageJson converter;

  MessageType(Descriptor descriptor, MessageJson converter) {
    this.descriptor = descriptor;
    this.converter = converter;
  }

  public Descriptor descriptor() {
    return descriptor;
  }

  /** JSON with the fields of this type, for a person to fill in. */
  public Optional<String> sample() {
    return new ProtobufSample().of(descriptor).flatMap(JsonText::indented);
  }

  public String decode(ByteBuffer message) {
    return converter.print(descriptor, message.duplicate());
  }

  public byte[] encode(String json) {
    return converter.parse(descriptor, json).toByteArray();
  }

  /**
   * Whether JSON leaves out fields of a message. Call {@link #decode} first, which checks the
   * limits.
   */
  public boolean hasUnknownFields(ByteBuffer message) {
    try {
      return containsUnknownFields(
          DynamicMessage.parseFrom(descriptor, ByteString.copyFrom(message.duplicate())));
    } catch (InvalidProtocolBufferException e) {
      throw new InvalidPayloadException(e);
    }
  }

  private static boolean containsUnknownFields(Object value) {
    if (value instanceof Collection<?> items) {
      return items.stream().anyMatch(MessageType::containsUnknownFields);
    }
    return value instanceof Message message
        && (message.getUnknownFields().getSerializedSize() > 0
            || containsUnknownFields(message.getAllFields().values()));
  }
}
