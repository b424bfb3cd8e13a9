/** Tests of a group member's state. */
@NullMarked
package io.millrace.client.group;

import org.jspecify.annotations.NullMarked;
