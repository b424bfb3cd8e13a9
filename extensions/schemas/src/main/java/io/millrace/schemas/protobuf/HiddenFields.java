package io.millrace.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.UnknownFieldSet;
import io.millrace.schemas.InvalidPayloadException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields that a schema does not declare, and that JSON therefore hides, and carries them
 * over to an edited message. Messages must have passed {@link MessageScanner}, which limits their
 * depth and size.
 *
 * <p>The methods compare three forms of a message: the <i>original</i>, what JSON has <i>shown</i>
 * of the original, and the <i>edited</i> JSON.
 */
final class HiddenFields {
  private final TypeRegistry types;

  HiddenFields(TypeRegistry types) {
    this.types = types;
  }

  /** Whether the value of a field, or a message, has undeclared fields at any depth. */
  boolean areIn(Object value) {
    if (value instanceof Collection<?> items) {
      return items.stream().anyMatch(this::areIn);
    }
    if (!(value instanceof Message message)) {
      return false;
    }
    Message content = contentOfAny(message);
    return message.getUnknownFields().getSerializedSize() > 0
        || areIn(content == null ? message.getAllFields().values() : content);
  }

  /**
   * The edited message with the hidden fields of every part that the edit has not removed.
   *
   * @throws InvalidPayloadException if it is uncertain where a hidden field belongs
   */
  Message restore(Message original, Message shown, Message edited) {
    if (shown.equals(edited)) {
      return original;
    }
    if (!areIn(original)) {
      return edited;
    }
    Message.Builder result = edited.toBuilder().setUnknownFields(ownFields(original, edited));
    for (FieldDescriptor field : edited.getAllFields().keySet()) {
      if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
          || !areIn(original.getField(field))) {
        continue;
      }
      if (field.isMapField()) {
        result.setField(field, restoreMap(field, original, shown, edited));
      } else if (field.isRepeated()) {
        result.setField(field, restoreList(field, original, shown, edited));
      } else {
        result.setField(
            field, restore(child(original, field), child(shown, field), child(edited, field)));
      }
    }
    Message before = contentOfAny(original);
    Message seen = contentOfAny(shown);
    Message after = contentOfAny(edited);
    if (before != null
        && seen != null
        && after != null
        && before.getDescriptorForType().equals(after.getDescriptorForType())) {
      result.setField(field(edited, "value"), restore(before, seen, after).toByteString());
    }
    return result.build();
  }

  /** The message's own hidden fields, except those that would override a field set by the edit. */
  private static UnknownFieldSet ownFields(Message original, Message edited) {
    UnknownFieldSet.Builder kept = original.getUnknownFields().toBuilder();
    // A closed enum's undeclared value is kept as an unknown field with the enum field's number.
    edited.getAllFields().keySet().stream()
        .filter(field -> !field.isRepeated() && !original.hasField(field))
        .forEach(field -> kept.clearField(field.getNumber()));
    UnknownFieldSet fields = kept.build();
    for (OneofDescriptor choice : edited.getDescriptorForType().getRealOneofs()) {
      if (fields.getSerializedSize() > 0 && edited.hasOneof(choice) && !original.hasOneof(choice)) {
        throw new InvalidPayloadException(
            "the original has fields that the schema does not declare, and one of them may belong"
                + " to the oneof "
                + choice.getFullName()
                + "; leave that unset, or send a new record");
      }
    }
    return fields;
  }

  private List<Message> restoreMap(
      FieldDescriptor map, Message original, Message shown, Message edited) {
    Map<Object, Message> before = byKey(items(original, map));
    Map<Object, Message> seen = byKey(items(shown, map));
    List<Message> entries = new ArrayList<>();
    for (Message entry : items(edited, map)) {
      Message old = before.get(key(entry));
      Message oldShown = seen.get(key(entry));
      entries.add(old == null || oldShown == null ? entry : restore(old, oldShown, entry));
    }
    return entries;
  }

  /** An item is recognized by its content, or by being the only one that has changed. */
  private List<Message> restoreList(
      FieldDescriptor list, Message original, Message shown, Message edited) {
    List<Message> before = items(original, list);
    List<Message> seen = items(shown, list);
    List<Message> after = items(edited, list);
    List<Integer> gone = new ArrayList<>(IntStream.range(0, seen.size()).boxed().toList());
    List<Integer> changed = new ArrayList<>(IntStream.range(0, after.size()).boxed().toList());
    if (seen.size() == after.size()) {
      // Among equal items, only the position tells which one was edited.
      gone.removeIf(index -> seen.get(index).equals(after.get(index)));
      changed = new ArrayList<>(gone);
    }
    List<Message> result = new ArrayList<>(seen.size() == after.size() ? before : after);
    Map<Message, Deque<Integer>> unclaimed = new HashMap<>();
    gone.forEach(
        index -> unclaimed.computeIfAbsent(seen.get(index), any -> new ArrayDeque<>()).add(index));
    List<Integer> fresh = new ArrayList<>();
    for (int index : changed) {
      Integer source = unclaimed.getOrDefault(after.get(index), new ArrayDeque<>()).poll();
      result.set(index, source == null ? after.get(index) : before.get(source));
      if (source == null) {
        fresh.add(index);
      }
    }
    List<Integer> left = unclaimed.values().stream().flatMap(Deque::stream).toList();
    if (left.size() == 1 && fresh.size() == 1) {
      int source = left.get(0);
      int target = fresh.get(0);
      result.set(target, restore(before.get(source), seen.get(source), after.get(target)));
    } else if (!fresh.isEmpty() && left.stream().map(before::get).anyMatch(this::areIn)) {
      throw new InvalidPayloadException(
          "items of "
              + list.getFullName()
              + " have fields that the schema does not declare, and the edit would lose them;"
              + " change only one item, or send a new record");
    }
    return result;
  }

  /** Null unless the message is an {@code Any} with a known type. */
  private @Nullable Message contentOfAny(Message any) {
    if (!any.getDescriptorForType().getFullName().equals("google.protobuf.Any")
        || any.getSerializedSize() == 0) {
      return null;
    }
    try {
      Descriptor type =
          types.getDescriptorForTypeUrl((String) any.getField(field(any, "type_url")));
      return type == null
          ? null
          : DynamicMessage.parseFrom(type, (ByteString) any.getField(field(any, "value")));
    } catch (InvalidProtocolBufferException e) {
      throw new InvalidPayloadException(e);
    }
  }

  private static Map<Object, Message> byKey(List<Message> entries) {
    Map<Object, Message> map = new HashMap<>();
    entries.forEach(entry -> map.put(key(entry), entry));
    return map;
  }

  private static Object key(Message entry) {
    return entry.getField(field(entry, "key"));
  }

  private static FieldDescriptor field(Message message, String name) {
    return message.getDescriptorForType().findFieldByName(name);
  }

  private static Message child(Message parent, FieldDescriptor field) {
    return (Message) parent.getField(field);
  }

  private static List<Message> items(Message parent, FieldDescriptor field) {
    return ((List<?>) parent.getField(field)).stream().map(Message.class::cast).toList();
  }
}
