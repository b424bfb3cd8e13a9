package io.millrace.protocol.codec;

import io.netty.channel.DefaultFileRegion;
import java.nio.channels.FileChannel;

/** A part of a file to send. It leaves the file open, because others read from it too. */
public final class SharedFileRegion extends DefaultFileRegion {
  private final FileChannel file;

  public SharedFileRegion(FileChannel file, long position, long count) {
    super(file, position, count);
    this.file = file;
  }

  public FileChannel file() {
    return file;
  }

  @Override
  protected void deallocate() {}
}
