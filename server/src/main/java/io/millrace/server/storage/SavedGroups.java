package io.millrace.server.storage;

import io.millrace.protocol.Uuid;
import java.util.List;

/**
 * The backup of the groups in one partition of the offsets topic. Components may only be appended.
 *
 * @param shareGroups only their names, so that a restore can say whose progress is lost
 */
public record SavedGroups(List<Group> groups, List<String> shareGroups) {

  public record Group(String name, List<Offset> offsets) {}

  public record Offset(Uuid topicId, int partition, long offset, String metadata) {}
}
