/** Tests of the arithmetic and the file formats of topics. */
@NullMarked
package io.millrace.tools.topics;

import org.jspecify.annotations.NullMarked;
