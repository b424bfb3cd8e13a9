/**
 * The rules that decide which configs a mirror needs, given those of its source. Pure functions;
 * any thread.
 */
@NullMarked
package io.millrace.link.config;

import org.jspecify.annotations.NullMarked;
