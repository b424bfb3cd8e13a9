package io.millrace.server;

import io.millrace.concurrent.EventLoop;
import io.millrace.server.acl.AccessControl;
import io.millrace.server.measure.GroupLags;
import io.millrace.server.peer.BrokerDialer;
import io.millrace.server.quota.Quotas;
import io.millrace.server.sasl.Logins;
import java.util.List;

/**
 * What an extension needs to serve the users of a broker. Any thread.
 *
 * @param peers how the broker authenticates to brokers
 * @param networkLoops the threads that serve clients
 */
public record BrokerAccess(
    Logins logins,
    AccessControl acls,
    Quotas quotas,
    BrokerDialer.Security peers,
    List<EventLoop> networkLoops,
    GroupLags lags) {}
