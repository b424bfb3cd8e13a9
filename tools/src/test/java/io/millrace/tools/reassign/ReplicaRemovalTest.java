package io.millrace.tools.reassign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.placement.Host;
import io.millrace.metadata.placement.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaRemovalTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);

  @Test
  void replicasInDifferentRacks_stay() {
    assertThat(lowerToTwo(hosts("aab"), ALL)).containsExactly(1, 3);
  }

  @Test
  void replicaThatIsNotInSync_goesEvenIfItIsThePreferredLeader() {
    assertThat(lowerToTwo(hosts("abc"), List.of(2, 3))).containsExactly(2, 3);
  }

  @Test
  void neededReplicaThatIsNotInSync_stopsThePlan() {
    assertThatThrownBy(() -> lowerToTwo(hosts("aab"), List.of(1, 2)))
        .hasMessageContaining("broker 3 to keep its spread over racks");
    assertThatThrownBy(() -> lowerToTwo(hosts("aaa"), List.of(1)))
        .hasMessageContaining("to keep 2 replicas");
  }

  @Test
  void emptiedBroker_goesUnlessItHoldsThePlaceOfItsRack() {
    assertThat(lowerToTwo(hosts("Aaaa"), ALL)).containsExactly(2, 3);
    assertThat(lowerToTwo(hosts("aaB"), ALL)).containsExactly(1, 2);
    assertThat(lowerToTwo(hosts("aaBb"), ALL)).containsExactly(1, 3);
  }

  @Test
  void brokers_loseEqualShares() {
    List<Replicas> partitions =
        IntStream.range(0, 10).mapToObj(i -> new Replicas("t", i, ALL, 0)).toList();
    ReplicaRemoval removal = new ReplicaRemoval(hosts("aaa"), partitions);

    assertThat(
            partitions.stream()
                .map(one -> removal.lower(one, ALL, 2).brokers())
                .filter(List.of(1, 2)::equals))
        .hasSize(5);
  }

  /** Each letter is the rack of a broker. A capital letter marks a broker that is being emptied. */
  private static List<Host> hosts(String racks) {
    List<Host> hosts = new ArrayList<>();
    racks
        .chars()
        .forEach(
            rack ->
                hosts.add(
                    new Host(
                        hosts.size() + 1,
                        Character.toString(Character.toLowerCase(rack)),
                        Character.isUpperCase(rack) ? Host.Use.EMPTY : Host.Use.KEEP)));
    return hosts;
  }

  private static List<Integer> lowerToTwo(List<Host> hosts, List<Integer> inSync) {
    Replicas partition = new Replicas("t", 0, ALL, 0);
    return new ReplicaRemoval(hosts, List.of(partition)).lower(partition, inSync, 2).brokers();
  }
}
