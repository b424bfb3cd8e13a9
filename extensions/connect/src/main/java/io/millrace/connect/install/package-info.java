/** Downloads, unpacks and checks the runtime and plugins. Runs on the thread of a command. */
@NullMarked
package io.millrace.connect.install;

import org.jspecify.annotations.NullMarked;
