/**
 * The health model: what can be wrong with a cluster, and the rules that nodes and clients share.
 * Commands, pages, metrics and alerts only present its findings. Immutable and pure.
 *
 * <p>To add a finding, declare a {@link io.millrace.health.Check} and report it from a source that
 * you pass to {@code NodeContext.health().add}.
 */
@NullMarked
package io.millrace.health;

import org.jspecify.annotations.NullMarked;
