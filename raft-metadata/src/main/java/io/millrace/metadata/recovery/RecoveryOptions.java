package io.millrace.metadata.recovery;

import java.time.Duration;
import java.util.Set;

/**
 * What the operator chooses for a recovery.
 *
 * @param waitForBrokers how long the comparison of the logs waits for brokers that do not run
 * @param keepRecords the topics whose retention is turned off
 * @param adoptTopics whether topics that only the brokers know are added to the metadata
 */
public record RecoveryOptions(
    Duration waitForBrokers, Set<String> keepRecords, boolean adoptTopics) {}
