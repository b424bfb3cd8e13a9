/** Clusters of Millrace or Apache Kafka on this machine, one process for each node. Needs Linux. */
@NullMarked
package io.millrace.bench.cluster;

import org.jspecify.annotations.NullMarked;
