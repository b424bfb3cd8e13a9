/** {@code millrace storage}: the object store of tiered topics. Runs on the command's thread. */
@NullMarked
package io.millrace.tools.storage;

import org.jspecify.annotations.NullMarked;
