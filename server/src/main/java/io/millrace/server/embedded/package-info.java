/** Clusters that run inside another program, such as a test. Calls block the caller's thread. */
@NullMarked
package io.millrace.server.embedded;

import org.jspecify.annotations.NullMarked;
