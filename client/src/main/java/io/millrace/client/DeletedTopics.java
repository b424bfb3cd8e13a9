package io.millrace.client;

import java.util.List;

/**
 * The topics that can be undeleted, in the order of their deletion.
 *
 * @param silentBrokers the brokers that could not tell which logs they have set aside. Topics that
 *     only they know are missing
 */
public record DeletedTopics(List<DeletedTopic> topics, List<Integer> silentBrokers) {
  public DeletedTopics {
    topics = List.copyOf(topics);
    silentBrokers = List.copyOf(silentBrokers);
  }
}
