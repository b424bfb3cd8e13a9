/**
 * What a broker tells a recovered quorum about its logs. Runs on the thread that starts the node.
 */
@NullMarked
package io.millrace.server.recovery;

import org.jspecify.annotations.NullMarked;
