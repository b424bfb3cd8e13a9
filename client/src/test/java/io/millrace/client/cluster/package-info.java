/** Tests of the client's cluster package, and their fakes. */
@NullMarked
package io.millrace.client.cluster;

import org.jspecify.annotations.NullMarked;
