package io.millrace.health;

/**
 * What a finding is about. Only users who may describe its topic and its group see the details.
 *
 * @param node -1 for none
 * @param topic empty for none
 * @param group empty for none
 */
public record Subject(int node, String topic, String group) {

  public static final Subject CLUSTER = new Subject(-1, "", "");

  public static Subject ofNode(int node) {
    return new Subject(node, "", "");
  }

  public static Subject ofTopic(String topic) {
    return new Subject(-1, topic, "");
  }

  public static Subject ofReplica(int node, String topic) {
    return new Subject(node, topic, "");
  }

  public static Subject ofGroup(String group, String topic) {
    return new Subject(-1, topic, group);
  }

  public boolean hasNames() {
    return !topic.isEmpty() || !group.isEmpty();
  }
}
