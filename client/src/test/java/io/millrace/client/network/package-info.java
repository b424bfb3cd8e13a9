/** Tests of the client's network package, and their fakes. */
@NullMarked
package io.millrace.client.network;

import org.jspecify.annotations.NullMarked;
