/**
 * The journal of a log directory. It makes small writes to many logs durable with one flush; see
 * docs/design/log.md.
 */
@NullMarked
package io.millrace.log.journal;

import org.jspecify.annotations.NullMarked;
