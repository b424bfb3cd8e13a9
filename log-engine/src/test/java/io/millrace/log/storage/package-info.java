@NullMarked
package io.millrace.log.storage;

import org.jspecify.annotations.NullMarked;
