/** Tests of the coordinator runtime, with fakes that run shards on one thread. */
@NullMarked
package io.millrace.server.coordinator;

import org.jspecify.annotations.NullMarked;
