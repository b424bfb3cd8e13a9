package io.millrace.metadata.record;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.metadata.record.proto.BrokerMarksValue;
import io.millrace.protocol.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Converts the marks of a broker's directories to and from their value in the store. */
final class MarkValues {

  private MarkValues() {}

  static ByteString encode(Map<Uuid, Long> marks) {
    BrokerMarksValue.Builder value = BrokerMarksValue.newBuilder();
    new TreeMap<>(marks)
        .forEach(
            (id, mark) -> value.addDirectoriesBuilder().setId(RecordValues.uuid(id)).setMark(mark));
    return value.build().toByteString();
  }

  static Map<Uuid, Long> decode(ByteString value) throws InvalidProtocolBufferException {
    Map<Uuid, Long> marks = new HashMap<>();
    for (var directory : BrokerMarksValue.parseFrom(value).getDirectoriesList()) {
      marks.put(RecordValues.uuid(directory.getId()), directory.getMark());
    }
    return marks;
  }
}
