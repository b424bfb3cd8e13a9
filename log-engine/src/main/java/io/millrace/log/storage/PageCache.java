package io.millrace.log.storage;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Asks the kernel whether a part of a file is in memory, or to bring that part there. Java 17 can
 * do both only for a mapping ({@code mincore}, {@code madvise}). The mapping is never read, so
 * neither a disk error nor a truncation can end the process. Any thread.
 */
final class PageCache {

  /** A multiple of every page size. */
  private static final int ALIGNMENT = 64 << 10;

  /** Removes a mapping at once instead of at some garbage collection; null if the JDK cannot. */
  private static final @Nullable MethodHandle UNMAP = findUnmap();

  /** Asks the kernel to load an aligned mapping of a given length; null if the JDK cannot. */
  private static final @Nullable MethodHandle WILL_NEED = findWillNeed();

  private PageCache() {}

  /**
   * Whether all the bytes are in memory; false if that is not known.
   *
   * @param length must not reach beyond the end of the file, or the file grows
   */
  static boolean holds(FileChannel channel, long position, int length) {
    MappedByteBuffer mapping = map(channel, position, length);
    if (mapping == null) {
      return false;
    }
    boolean loaded = mapping.isLoaded();
    return unmap(mapping) && loaded;
  }

  /**
   * Lets the kernel begin to read these bytes, without reading ahead; false if that is impossible.
   *
   * @param length as for {@link #holds}
   */
  static boolean request(FileChannel channel, long position, int length) {
    long before = position % ALIGNMENT;
    MappedByteBuffer mapping = map(channel, position - before, before + length);
    if (mapping == null) {
      return false;
    }
    boolean requested = willNeed(mapping);
    return unmap(mapping) && requested;
  }

  private static @Nullable MappedByteBuffer map(FileChannel channel, long position, long length) {
    try {
      return UNMAP == null ? null : channel.map(FileChannel.MapMode.READ_ONLY, position, length);
    } catch (IOException | UnsupportedOperationException e) { // not every file system can map
      return null;
    }
  }

  private static boolean willNeed(MappedByteBuffer mapping) {
    if (WILL_NEED == null) {
      return false;
    }
    try {
      WILL_NEED.invokeExact((Buffer) mapping, (long) mapping.capacity());
      return true;
    } catch (Throwable refused) {
      return false;
    }
  }

  private static boolean unmap(MappedByteBuffer mapping) {
    if (UNMAP == null) {
      return false;
    }
    try {
      UNMAP.invokeExact((ByteBuffer) mapping);
      return true;
    } catch (Throwable forbidden) {
      return false;
    }
  }

  private static @Nullable MethodHandle findUnmap() {
    try {
      MethodHandle unmap = ofUnsafe("invokeCleaner", void.class, ByteBuffer.class);
      unmap.invokeExact(ByteBuffer.allocateDirect(1)); // newer JDKs can forbid it
      return unmap;
    } catch (Throwable unavailable) {
      return null;
    }
  }

  /**
   * The first half of {@link MappedByteBuffer#load}. The second half touches each page, and Java 17
   * throws the resulting error for a bad sector at some later point in the thread.
   */
  private static @Nullable MethodHandle findWillNeed() {
    try {
      Field field = MethodHandles.Lookup.class.getDeclaredField("IMPL_LOOKUP");
      Object base = ofUnsafe("staticFieldBase", Object.class, Field.class).invoke(field);
      long offset = (long) ofUnsafe("staticFieldOffset", long.class, Field.class).invoke(field);
      MethodHandle getObject = ofUnsafe("getObject", Object.class, Object.class, long.class);
      var jdk = (MethodHandles.Lookup) getObject.invoke(base, offset);
      MethodHandle advise =
          jdk.findStatic(
              Class.forName("java.nio.MappedMemoryUtils"),
              "load0",
              MethodType.methodType(void.class, long.class, long.class));
      return MethodHandles.filterArguments(
          advise, 0, jdk.findGetter(Buffer.class, "address", long.class));
    } catch (Throwable unavailable) {
      return null;
    }
  }

  private static MethodHandle ofUnsafe(String name, Class<?> result, Class<?>... parameters)
      throws ReflectiveOperationException {
    Class<?> unsafe = Class.forName("sun.misc.Unsafe");
    Field instance = unsafe.getDeclaredField("theUnsafe");
    instance.setAccessible(true);
    return MethodHandles.lookup()
        .findVirtual(unsafe, name, MethodType.methodType(result, parameters))
        .bindTo(instance.get(null));
  }
}
