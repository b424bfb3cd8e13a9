package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@EmbeddedMillrace(topics = "orders", partitions = 2)
final class EmbeddedMillraceTest {
  private static final List<Path> DIRECTORIES_OF_METHODS = new ArrayList<>();

  private final MillraceCluster ofClass;

  EmbeddedMillraceTest(MillraceCluster ofClass) {
    this.ofClass = ofClass;
  }

  @AfterAll
  static void clustersOfMethods_areClosed() {
    assertThat(DIRECTORIES_OF_METHODS).noneMatch(Files::exists);
  }

  @Test
  @EmbeddedMillrace(settings = "num.partitions=5")
  void annotatedMethod_hasItsOwnCluster(MillraceCluster own) throws Exception {
    DIRECTORIES_OF_METHODS.add(own.directory());
    Clients.send(own);

    assertThat(own.bootstrapServers()).isNotEqualTo(ofClass.bootstrapServers());
    assertThat(own.leader("orders", 4)).isEqualTo(1);
  }

  @Nested
  final class Inner {
    @Test
    void otherTests_shareTheClusterOfTheClass(MillraceCluster cluster) {
      assertThat(cluster).isSameAs(ofClass);
      assertThat(cluster.leader("orders", 1)).isEqualTo(1);
    }
  }
}
