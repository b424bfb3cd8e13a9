/** Tests of {@code millrace configs}. */
@NullMarked
package io.millrace.tools.configs;

import org.jspecify.annotations.NullMarked;
