package io.millrace.bench.growth;

/** What is counted on a node, and by how much the count may rise while it is still called level. */
enum Count {
  HEAP("live heap MB", 0.02, 2),
  /** Netty's pool takes and frees chunks of 4 MiB, so the noise must allow for one. */
  DIRECT("direct MB", 0.05, 5),
  OPEN_FILES("open files", 0.05, 10),
  THREADS("threads", 0.02, 6),
  FILES("files", 0.05, 20),
  STORED("stored MB", 0.1, 10),
  /** Through system calls, so also from the page cache and from sockets. */
  READ("read MB", 0.25, 10),
  /** Also through mapped files. */
  DISK_READ("from disk MB", 0.25, 50),
  CPU("CPU s", 0.25, 1);

  final String title;
  private final double noiseShare;
  private final double noise;

  Count(String title, double noiseShare, double noise) {
    this.title = title;
    this.noiseShare = noiseShare;
    this.noise = noise;
  }

  /** Whether this is a total since the node's start, so that only its rate can level off. */
  boolean isCumulative() {
    return this == READ || this == DISK_READ || this == CPU;
  }

  double allowedAfter(double earlier) {
    return earlier + Math.max(noise, earlier * noiseShare);
  }
}
