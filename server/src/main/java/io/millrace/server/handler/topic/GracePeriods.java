package io.millrace.server.handler.topic;

import io.millrace.concurrent.Clock;
import io.millrace.config.DynamicBrokerConfigs;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.GracePeriod;
import io.millrace.replication.BrokerSettings;
import io.millrace.replication.TopicSettings;
import io.millrace.server.config.NodeConfig;

/** Tells how long a topic that is deleted now can be undeleted. Any thread. */
final class GracePeriods {
  private final Clock clock;
  private final BrokerSettings broker;
  private final TopicSettings topics;

  GracePeriods(NodeConfig config, MetadataClient metadata, Clock clock) {
    int nodeId = config.quorum().nodeId();
    this.clock = clock;
    this.broker = new BrokerSettings(nodeId, metadata::image, config.settings());
    this.topics = new TopicSettings(nodeId, metadata::image, config.topicConfigDefaults());
  }

  GracePeriod startingNow() {
    long set = broker.get(DynamicBrokerConfigs.DELETE_GRACE);
    long byDefault = topics.logConfig("").fileDeleteDelayMs(); // no topic has this name
    return GracePeriod.startingNow(clock, set < 0 ? byDefault : set, set < 0);
  }
}
