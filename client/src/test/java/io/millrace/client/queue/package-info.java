@NullMarked
package io.millrace.client.queue;

import org.jspecify.annotations.NullMarked;
