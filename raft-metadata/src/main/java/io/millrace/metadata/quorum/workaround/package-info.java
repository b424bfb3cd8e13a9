/**
 * Workarounds for the threads and the global state of Ratis, which are called while a voter starts
 * or stops. They use private fields of Ratis, so check them when you upgrade Ratis.
 */
@NullMarked
package io.millrace.metadata.quorum.workaround;

import org.jspecify.annotations.NullMarked;
