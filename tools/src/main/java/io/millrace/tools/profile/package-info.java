/**
 * The commands that save the addresses and client settings of clusters under a name. Main thread.
 */
@NullMarked
package io.millrace.tools.profile;

import org.jspecify.annotations.NullMarked;
