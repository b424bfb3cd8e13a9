package io.millrace.console.pages;

import static io.millrace.console.HttpNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Admin;
import io.millrace.client.NewLink;
import io.millrace.console.HttpNodes;
import io.millrace.console.api.ApiClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pages and the API for links. */
@Tag("thorough")
@Tag("browser")
class LinkPagesIT extends SamplePages {
  @Test
  void link_showsItsMirrorsAndGroups_andIsPausedAndResumed() {
    cluster.createTopic("orders", 2, 20);
    cluster.createTopic("refunds", 1, 5);
    cluster.commit("<b>billing</b>", "orders", 3);
    try (var standby = new HttpNodes(directory.resolve("standby"), 1, id -> Map.of()).startAll();
        Admin admin = Admin.builder().bootstrapServers(standby.address(1)).build()) {
      var api = new ApiClient(standby.http(1).port(), "");
      browser.open(api.port(), "/links").see("No links yet");
      api.call(404, "GET", "/links/main", "");

      admin.createLink(NewLink.of("main", cluster.nodes().address(1)), false).join();
      eventually(
          () -> {
            assertThat(api.get("/links/main/topics").findValuesAsText("lag"))
                .containsExactly("0", "0");
            assertThat(api.get("/links/main/groups").findValuesAsText("state"))
                .containsExactly("copied");
          });
      browser.reload().see("2 mirroring").checkLayout("links");
      browser.click("main").click("Group offsets").see("<b>billing</b> Copied");
      browser.click("Pause").click("Pause the link").see("2 paused");
      browser.click("Resume").click("Resume the link").see("2 mirroring");

      cluster.admin().deleteTopics(List.of("refunds")).values().forEach(CompletableFuture::join);
      eventually(() -> assertThat(api.get("/links").at("/items/0/states/stopped").asInt()).isOne());
      assertThat(api.get("/links/main/topics").findValuesAsText("topic"))
          .containsExactly("refunds", "orders");
      browser.click("Mirrors").see("Stopped", "orders Mirroring 2 0").checkLayout("link");
      open("/links"); // a page of the standby would report its end as an error
    }
  }
}
