package io.millrace.metadata.quorum.workaround;

import io.millrace.api.Internal;
import java.lang.reflect.Field;

/** Reads private fields of Ratis, for the few things that it has no setting for. */
@Internal
public final class RatisFields {

  private RatisFields() {}

  public static Object read(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis has no field " + name, e);
    }
  }
}
