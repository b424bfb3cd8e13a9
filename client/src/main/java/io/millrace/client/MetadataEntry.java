package io.millrace.client;

import org.jspecify.annotations.Nullable;

/**
 * An entry of a Millrace cluster's metadata store, or one change of it.
 *
 * @param key the key, such as {@code /topics/orders/partitions/000000}; empty for the changes of a
 *     large revision that were only counted
 * @param value the value as JSON; null after a deletion
 * @param before the value before the change, as JSON; null if there was none
 * @param revision the revision of the metadata that wrote the value
 * @param timeMs when it changed, in milliseconds since the epoch; 0 for current entries
 * @param actor who asked for the change: a client's address, id and principal, or a node
 * @param operation what was asked for
 * @param difference what the change did, in short
 */
public record MetadataEntry(
    String key,
    @Nullable String value,
    @Nullable String before,
    long revision,
    long timeMs,
    String actor,
    String operation,
    String difference) {}
