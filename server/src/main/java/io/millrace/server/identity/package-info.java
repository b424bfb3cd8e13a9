/** Who is behind a connection, and the audit log of what they did. Any thread. */
@NullMarked
package io.millrace.server.identity;

import org.jspecify.annotations.NullMarked;
