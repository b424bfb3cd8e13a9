package io.millrace.bench.cluster;

/** The bytes that disks have read and written so far. */
public record DiskCounters(long bytesRead, long bytesWritten) {
  DiskCounters plus(DiskCounters other) {
    return new DiskCounters(bytesRead + other.bytesRead, bytesWritten + other.bytesWritten);
  }
}
