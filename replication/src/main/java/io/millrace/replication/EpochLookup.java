package io.millrace.replication;

import io.millrace.log.EpochEnd;
import io.millrace.protocol.ErrorCode;

/** The OffsetForLeaderEpoch result for one partition. */
public record EpochLookup(ErrorCode error, EpochEnd end) {}
