/** Tests of the client's public API. */
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
