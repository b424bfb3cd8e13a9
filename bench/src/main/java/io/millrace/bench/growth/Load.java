package io.millrace.bench.growth;

/** Traffic whose records are checked. A {@link PacedLoad} calls all methods on one thread. */
interface Load extends AutoCloseable {
  /** Writes a few records. Is called again after a failure. */
  void write(Receipts receipts) throws Exception;

  /** Reads the records that have not been checked yet. */
  void check(Receipts receipts) throws Exception;

  @Override
  void close();
}
