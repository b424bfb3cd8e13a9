package io.millrace.replication.tier;

/**
 * How much of each segment a {@link PartitionAudit} checks. Each level includes the ones before it.
 */
public enum AuditDepth {
  /**
   * Its objects exist, and the records have their size. This takes one request for 500 segments.
   */
  LISTING,
  /** Its index is undamaged. This takes one request for each segment. */
  INDEXES,
  /** Its records match their checksums. This downloads all of them. */
  RECORDS
}
