/**
 * Real Millrace nodes for tests: {@link io.millrace.testkit.MillraceCluster}, or {@link
 * io.millrace.testkit.EmbeddedMillrace} with JUnit.
 */
@NullMarked
package io.millrace.testkit;

import org.jspecify.annotations.NullMarked;
