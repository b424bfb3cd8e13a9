/** The APIs for deleted topics, and for logs that brokers have set aside. Any thread. */
@NullMarked
package io.millrace.server.handler.deleted;

import org.jspecify.annotations.NullMarked;
