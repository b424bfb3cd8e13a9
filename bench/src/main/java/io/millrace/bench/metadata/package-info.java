/** Writes and watches on three nodes of Millrace, ZooKeeper or etcd. */
@NullMarked
package io.millrace.bench.metadata;

import org.jspecify.annotations.NullMarked;
