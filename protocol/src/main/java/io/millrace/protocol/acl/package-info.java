/** Principals and access control lists, as clients and nodes name them. Immutable values. */
@NullMarked
package io.millrace.protocol.acl;

import org.jspecify.annotations.NullMarked;
