package io.millrace.server;

import io.millrace.concurrent.EventLoop;
import org.jspecify.annotations.Nullable;

/** A loop whose thread starts with its first task. Thread-safe. */
final class LazyEventLoop implements EventLoop {
  private final Loops loops;
  private final String name;
  private volatile @Nullable EventLoop started;

  LazyEventLoop(Loops loops, String name) {
    this.loops = loops;
    this.name = name;
  }

  private synchronized EventLoop loop() {
    if (started == null) {
      started = loops.start(name);
    }
    return started;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean inEventLoop() {
    return started != null && started.inEventLoop();
  }

  @Override
  public void execute(Runnable task) {
    loop().execute(task);
  }

  @Override
  public boolean tryExecute(Runnable task) {
    return loop().tryExecute(task);
  }

  @Override
  public Timer schedule(Runnable task, long delayNanos) {
    return loop().schedule(task, delayNanos);
  }
}
