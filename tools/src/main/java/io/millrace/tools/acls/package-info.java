/** {@code millrace acls}: shows, changes and explains permissions. Runs on the main thread. */
@NullMarked
package io.millrace.tools.acls;

import org.jspecify.annotations.NullMarked;
