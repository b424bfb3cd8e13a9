/** The security settings that clients and nodes have in common. */
@NullMarked
package io.millrace.protocol.security;

import org.jspecify.annotations.NullMarked;
