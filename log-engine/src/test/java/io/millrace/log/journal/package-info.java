@NullMarked
package io.millrace.log.journal;

import org.jspecify.annotations.NullMarked;
