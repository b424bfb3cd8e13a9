/** Code that the guides show, and that users copy. */
@NullMarked
package io.millrace.client.example;

import org.jspecify.annotations.NullMarked;
