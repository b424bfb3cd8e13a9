package io.millrace.server.measure;

import io.millrace.api.Internal;

/** A committed offset of a group that is beyond the end of its partition. */
@Internal
public record OffsetAhead(String group, String topic, int partition, long committed, long end) {}
