/**
 * The forms in which releases up to 1.0.0 send Millrace's own operations inside requests of Kafka.
 * A node translates them to the private APIs before the guards, and a connection to an old broker
 * translates the other way. The forms are frozen: new APIs and fields get none. Pure.
 */
@NullMarked
package io.millrace.protocol.legacy;

import org.jspecify.annotations.NullMarked;
