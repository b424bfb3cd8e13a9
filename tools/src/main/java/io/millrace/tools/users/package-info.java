/** {@code millrace users}: the users who log in with a password. Runs on the main thread. */
@NullMarked
package io.millrace.tools.users;

import org.jspecify.annotations.NullMarked;
