/**
 * Applies and exports the state of a cluster as YAML. {@code ClusterFileReader} reads a file, the
 * planners compare it with the {@code LiveCluster}, and the resulting {@code Plan} is shown or
 * executed. All of it runs on the caller's thread.
 */
@NullMarked
package io.millrace.tools.apply;

import org.jspecify.annotations.NullMarked;
