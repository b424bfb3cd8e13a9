package io.millrace.log.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Real files, on which a thread can be stopped inside a disk call. The thread stops below the file
 * cache, so it holds every lock that it would hold on a slow disk.
 */
public final class FreezingDisk implements AutoCloseable {

  /** Stops the first thread whose call matches. */
  public static final class Freeze implements AutoCloseable {
    private final Pattern calls;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final CompletableFuture<Void> frozen = new CompletableFuture<>();
    private final CompletableFuture<Void> thawed = new CompletableFuture<>();

    private Freeze(String calls) {
      this.calls = Pattern.compile(calls);
    }

    /** Returns when a thread has stopped. */
    public void await() {
      frozen.orTimeout(20, TimeUnit.SECONDS).join();
    }

    /** Lets the thread make its call. */
    @Override
    public void close() {
      thawed.complete(null);
    }
  }

  private final Path root;
  private final FileLogStorage real;
  private final FileCache cache = new FileCache(256, new Descriptors(), FlushTimer.NONE);
  private volatile @Nullable Freeze freeze;

  public FreezingDisk(Path root) throws IOException {
    this.root = root;
    this.real = FileLogStorage.at(root);
  }

  /**
   * Arms a freeze.
   *
   * @param calls a regular expression for the thread, the call and the path, such as {@code flush-0
   *     write orders-0/.*}
   */
  public Freeze freeze(String calls) {
    Freeze next = new Freeze(calls);
    freeze = next;
    return next;
  }

  private void before(String call, String path) {
    Freeze now = freeze;
    if (now != null
        && now.calls.matcher(Thread.currentThread().getName() + " " + call + " " + path).matches()
        && !now.isTaken.getAndSet(true)) {
      now.frozen.complete(null);
      now.thawed.join();
    }
  }

  public LogStorage storage() {
    return (LogStorage)
        Proxy.newProxyInstance(
            LogStorage.class.getClassLoader(),
            new Class<?>[] {LogStorage.class},
            (proxy, method, arguments) -> invoke(method, arguments));
  }

  private @Nullable Object invoke(Method method, Object[] arguments) throws Throwable {
    String path = method.getParameterCount() > 0 ? String.valueOf(arguments[0]) : "";
    switch (method.getName()) {
      case "open" -> {
        return fileOf(path, channel(path, (boolean) arguments[1]));
      }
      case "openCached" -> {
        return fileOf(path, cache.open(path, (boolean) arguments[1]));
      }
      case "openDirect" -> {}
      case "rename" -> {
        String target = (String) arguments[1];
        cache.rename(path, target, after("rename", path, () -> real.rename(path, target)));
      }
      case "delete" -> cache.delete(path, after("delete", path, () -> real.delete(path)));
      default -> {
        try {
          return method.invoke(real, arguments);
        } catch (InvocationTargetException e) {
          throw e.getTargetException();
        }
      }
    }
    return null;
  }

  private DiskWork after(String call, String path, DiskWork work) {
    return () -> {
      before(call, path);
      work.run();
    };
  }

  private LogFile fileOf(String path, FileChannel channel) {
    return new ChannelLogFile(root.resolve(path), channel, root, FlushTimer.NONE);
  }

  private FileChannel channel(String path, boolean create) throws IOException {
    return new ForwardingChannel(
        FileChannel.open(root.resolve(path), READ, WRITE, create ? CREATE : READ),
        call -> before(call, path));
  }

  @Override
  public void close() {
    cache.close();
    real.closeFiles();
  }

  private final class Descriptors implements FileCache.Source {
    @Override
    public FileChannel open(String path, boolean create) throws IOException {
      return channel(path, create);
    }

    @Override
    public Closeable reserve() {
      return () -> {};
    }

    @Override
    public boolean takeSpare() {
      return true;
    }
  }
}
