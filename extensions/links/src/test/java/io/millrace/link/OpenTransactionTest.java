package io.millrace.link;

import static io.millrace.link.Site.await;
import static io.millrace.link.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.LinkPlan;
import io.millrace.client.LinkProgress;
import io.millrace.client.NewLink;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.ProducerRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenTransactionTest {
  @Test
  void standbyWithAcls_namesOnlyTheProducer(@TempDir Path directory) {
    var acls = Map.of("authorizer.class.name", "standard", "super.users", "User:ANONYMOUS");
    try (Site east = new Site(directory.resolve("east"), 1, Map.of());
        Site west = new Site(directory.resolve("west"), 1, acls)) {
      east.create("shop-orders");
      east.send("shop-orders", "a");
      var producer =
          east.producer(Map.of("transactional.id", "nightly", "transaction.timeout.ms", "900000"));
      try {
        await(producer.beginTransaction().send(ProducerRecord.of("shop-orders", "open")));
        east.commit("shop", Site.first("shop-orders"), new OffsetAndMetadata(1));

        west.follow(east.link("shop"));

        eventually(
            () ->
                assertThat(await(west.admin.describeLink("shop")).warnings())
                    .anyMatch(text -> text.contains("the transaction of producer "))
                    .noneMatch(text -> text.contains("nightly")));
      } finally {
        producer.close(Duration.ZERO);
      }
    }
  }

  @Test
  void transactionThatHoldsBackTheGroups_isNamed_andAbortedByTheReversal(@TempDir Path directory) {
    try (Site east = new Site(directory.resolve("east"), 1, Map.of());
        Site west = new Site(directory.resolve("west"), 1, Map.of())) {
      east.create("shop-orders");
      east.create("shop-ledger");
      east.send("shop-orders", "a");
      var producer =
          east.producer(Map.of("transactional.id", "nightly", "transaction.timeout.ms", "900000"));
      try {
        await(producer.beginTransaction().send(ProducerRecord.of("shop-ledger", "open")));
        east.commit("shop", Site.first("shop-orders"), new OffsetAndMetadata(1));

        // As after a restart, the coordinator has never copied all offsets.
        west.follow(east.link("shop"));
        eventually(
            () ->
                assertThat(await(west.admin.describeLink("shop")).warnings())
                    .anyMatch(text -> text.contains("shop-ledger: transaction 'nightly'")));
        west.clock.skip(Duration.ofMinutes(2));
        eventually(() -> assertThat(west.health()).contains("has copied no offsets"));

        west.failOver("shop");
        LinkPlan plan =
            await(
                east.admin.reverseLink(
                    NewLink.of("shop", west.address()), false, LinkProgress.NONE));

        assertThat(plan.warnings())
            .anyMatch(text -> text.contains("shop-ledger") && text.contains("aborted"));
      } finally {
        producer.close(Duration.ZERO);
      }
    }
  }
}
