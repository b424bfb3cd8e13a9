package io.millrace.client;

/**
 * How to repair the manifests of tiered partitions.
 *
 * @param topic empty for all tiered topics
 * @param dryRun only reports what would change
 * @param acceptLoss gives up the records that neither the store nor the leader has
 * @param verify downloads all records, and compares them with their checksums
 */
public record RepairOptions(String topic, boolean dryRun, boolean acceptLoss, boolean verify) {
  public static final RepairOptions DEFAULT = new RepairOptions("", false, false, false);
}
