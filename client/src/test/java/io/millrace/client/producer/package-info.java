/** Tests of the client's producer package, and their fakes. */
@NullMarked
package io.millrace.client.producer;

import org.jspecify.annotations.NullMarked;
