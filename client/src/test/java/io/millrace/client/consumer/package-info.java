/** Tests of the client's consumer package, and their fakes. */
@NullMarked
package io.millrace.client.consumer;

import org.jspecify.annotations.NullMarked;
