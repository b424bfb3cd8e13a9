package io.millrace.log.storage;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Asks the kernel whether a part of a file is in memory. Java 17 can do that only for a mapping
 * ({@code mincore}). The mapping is never read, so a disk error cannot end the process. Any thread.
 */
final class PageCache {

  /** Removes a mapping at once instead of at some garbage collection; null if the JDK cannot. */
  private static final @Nullable MethodHandle UNMAP = findUnmap();

  private PageCache() {}

  /**
   * Whether all the bytes are in memory; false if that is not known.
   *
   * @param length must not reach beyond the end of the file, or the file grows
   */
  static boolean holds(FileChannel channel, long position, int length) {
    if (UNMAP == null) {
      return false;
    }
    MappedByteBuffer mapping;
    try {
      mapping = channel.map(FileChannel.MapMode.READ_ONLY, position, length);
    } catch (IOException | UnsupportedOperationException e) { // not every file system can map
      return false;
    }
    boolean loaded = mapping.isLoaded();
    try {
      UNMAP.invokeExact((ByteBuffer) mapping);
      return loaded;
    } catch (Throwable forbidden) {
      return false;
    }
  }

  private static @Nullable MethodHandle findUnmap() {
    try {
      Class<?> unsafe = Class.forName("sun.misc.Unsafe");
      Field instance = unsafe.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      MethodHandle unmap =
          MethodHandles.lookup()
              .findVirtual(
                  unsafe, "invokeCleaner", MethodType.methodType(void.class, ByteBuffer.class))
              .bindTo(instance.get(null));
      unmap.invokeExact(ByteBuffer.allocateDirect(1)); // newer JDKs can forbid it
      return unmap;
    } catch (Throwable unavailable) {
      return null;
    }
  }
}
