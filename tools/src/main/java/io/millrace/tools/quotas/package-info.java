/** {@code millrace quotas}: shows and changes quotas. */
@NullMarked
package io.millrace.tools.quotas;

import org.jspecify.annotations.NullMarked;
