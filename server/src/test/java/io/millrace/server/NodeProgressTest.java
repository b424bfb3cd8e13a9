package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeProgressTest {
  @Test
  void listenerOfTheFirstRelease_hearsWhatANodeWaitsFor() {
    List<String> heard = new ArrayList<>();
    NodeProgress progress =
        new NodeProgress() {
          @Override
          public void waiting(String forWhat) {
            heard.add(forWhat);
          }
        };

    progress.waiting("a majority", true);

    assertThat(heard).containsExactly("a majority");
  }
}
