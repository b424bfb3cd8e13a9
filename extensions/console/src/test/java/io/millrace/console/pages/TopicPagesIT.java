package io.millrace.console.pages;

import static io.millrace.console.HttpNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ProducerRecord;
import io.millrace.console.api.SampleCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** One short path through the pages of a topic, which every build runs. */
class TopicPagesIT extends SamplePages {
  @Override
  SampleCluster newCluster() {
    return new SampleCluster(directory, Duration.ofDays(1));
  }

  @Test
  void record_isFoundResentDownloadedAndDeleted() {
    cluster.createTopic("audit", 1, 0);
    cluster.createTopic("customers", 1, 3);
    cluster.send(ProducerRecord.of("customers", "{\"name\": \"M\\u00fcller\", \"age\": 41}"));
    cluster.send(ProducerRecord.of("customers", "{\"name\": \"M\\u00fcller\", \"age\": 9}"));
    cluster.commit("mailing", "customers", 1);

    open("/groups/mailing").see("Group 'mailing' is 4 records", "Start the consumers");
    open("/topics").click("Size");
    eventually(() -> assertThat(browser.text()).containsSubsequence("customers", "audit"));
    browser
        .checkLayout("topics-sorted")
        .click("customers")
        .click("Consumers")
        .see("mailing Empty 0 4")
        .checkLayout("consumers");
    browser
        .click("Records")
        .fill("search", "müller")
        .fill("field", "age>18")
        .click("Search")
        .see("Found 1 record.", "Müller")
        .checkLayout("field-search");
    browser
        .click("3")
        .see("\"name\": \"Müller\"")
        .checkLayout("resend")
        .click("Resend")
        .click("Send")
        .see("Found 2 records")
        .click("Download");
    eventually(
        () ->
            assertThat(directory.resolve("customers.jsonl"))
                .content()
                .containsSubsequence("\"offset\":\"3\"", "\"offset\":\"5\""));
    browser
        .click("Empty topic")
        .fill("confirmation", "customers")
        .click("Delete all records")
        .see("Searched 0 of 0");
    open("/groups/mailing").see("5 already deleted").checkLayout("deleted-lag");
    open("/nodes/2/configs").see("node.id Set at the start").checkLayout("broker-configs");
  }
}
