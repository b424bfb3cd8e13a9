package io.millrace.server;

import io.millrace.concurrent.Clock;
import io.millrace.log.LogManager;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.replication.PartitionRegistry;
import io.millrace.replication.TopicSettings;
import io.millrace.server.acl.AccessControl;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.coordinator.group.GroupCoordinator;
import io.millrace.server.coordinator.transaction.CoordinatorLinks;
import io.millrace.server.coordinator.transaction.ProducerIds;
import io.millrace.server.coordinator.transaction.TransactionCoordinator;
import io.millrace.server.coordinator.transaction.TransactionGuard;
import io.millrace.server.handler.ControllerCalls;
import io.millrace.server.handler.MisdirectedClients;
import io.millrace.server.handler.Route;
import io.millrace.server.handler.access.AclRoutes;
import io.millrace.server.handler.access.GuardedDispatcher;
import io.millrace.server.handler.access.Guards;
import io.millrace.server.handler.cluster.ClusterRoutes;
import io.millrace.server.handler.cluster.DescribeMemoryHandler;
import io.millrace.server.handler.group.GroupRoutes;
import io.millrace.server.handler.login.LoginRoutes;
import io.millrace.server.handler.metadata.MetadataStoreRoutes;
import io.millrace.server.handler.quota.QuotaRoutes;
import io.millrace.server.handler.record.RecordRoutes;
import io.millrace.server.handler.record.ShareRecordRoutes;
import io.millrace.server.handler.shareadmin.ShareAdminRoutes;
import io.millrace.server.handler.topic.LinkedTopics;
import io.millrace.server.handler.topic.StreamsTopicCreator;
import io.millrace.server.handler.topic.TopicRoutes;
import io.millrace.server.handler.transaction.TransactionRoutes;
import io.millrace.server.handler.view.ViewContext;
import io.millrace.server.handler.view.ViewRoutes;
import io.millrace.server.health.NodeFindings;
import io.millrace.server.hosting.ShareService;
import io.millrace.server.metrics.HeapBudgets;
import io.millrace.server.metrics.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The request handlers of a broker. Clients see exactly these APIs. */
final class Handlers {
  private Handlers() {}

  /**
   * Creates all handlers.
   *
   * @param groups this broker's group coordinator
   * @param transactions this broker's transaction coordinator
   * @param guard asks the coordinators of all brokers
   * @param random creates the ids of fetch sessions
   */
  static GuardedDispatcher create(
      NodeContext node,
      MetadataClient metadata,
      PartitionRegistry registry,
      AccessControl access,
      LogManager logs,
      TopicSettings settings,
      GroupCoordinator groups,
      ShareService shares,
      ProducerIds producerIds,
      TransactionCoordinator transactions,
      TransactionGuard guard,
      HeapBudgets budgets,
      ViewContext views,
      LinkedTopics linked,
      Clock clock,
      SplittableRandom random) {
    NodeConfig config = node.config();
    NodeFindings health = node.health();
    ControllerCalls controller = new ControllerCalls(metadata);
    var dispatcher =
        new GuardedDispatcher(new Guards(config.acls().enabled(), access, metadata::image));
    var streamsTopics = new StreamsTopicCreator(metadata, config.topics(), clock, linked);
    health.add("the topics of Streams applications", streamsTopics::report);
    var misdirected = new MisdirectedClients(config.quorum().nodeId(), metadata::image, clock);
    health.add("clients that stay with a follower", misdirected::report);
    List<Route<?>> routes = new ArrayList<>();
    routes.addAll(
        RecordRoutes.of(
            config.network(),
            metadata,
            registry,
            settings,
            clock,
            random,
            new CoordinatorLinks(guard, groups::endTransaction),
            budgets.of(HeapShare.FETCH_SESSIONS),
            budgets.reads(),
            misdirected,
            node.metrics()));
    routes.addAll(ShareRecordRoutes.of(shares.partitions(), shares.coordinator(), metadata::image));
    routes.addAll(TopicRoutes.of(config, metadata, controller, registry::settled, clock, linked));
    routes.addAll(GroupRoutes.of(groups, shares.leaders(), streamsTopics::create, metadata::image));
    routes.addAll(LoginRoutes.of(config, metadata::image, controller, clock));
    routes.addAll(
        ShareAdminRoutes.of(groups, shares.leaders(), shares.partitions(), metadata::image));
    routes.addAll(TransactionRoutes.of(producerIds, transactions, groups, guard, metadata::image));
    routes.addAll(
        ClusterRoutes.of(
            config.quorum().nodeId(),
            metadata,
            logs,
            registry,
            controller,
            settings,
            clock,
            dispatcher::routes));
    routes.addAll(MetadataStoreRoutes.of(metadata, controller));
    routes.add(DescribeMemoryHandler.route(budgets));
    routes.addAll(QuotaRoutes.of(metadata::image, controller));
    routes.addAll(AclRoutes.of(config.acls().enabled(), metadata::image, controller));
    routes.replaceAll(new ViewRoutes(dispatcher, views, misdirected)::addTo);
    routes.replaceAll(misdirected::addTo);
    dispatcher.add(routes);
    return dispatcher;
  }
}
