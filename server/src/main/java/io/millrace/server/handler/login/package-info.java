/**
 * The APIs for logins, SCRAM credentials and delegation tokens. Handlers run on the network loops.
 */
@NullMarked
package io.millrace.server.handler.login;

import org.jspecify.annotations.NullMarked;
