/**
 * Decides which records a broker may erase, and how long it keeps those that it has set aside.
 * Holds no changing state, and runs on the caller's thread.
 */
@NullMarked
package io.millrace.replication.erasure;

import org.jspecify.annotations.NullMarked;
