package io.millrace.tools.queue;

import io.millrace.client.Admin;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.PeekedMessage;
import io.millrace.client.QueuePartition;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.groups.Ages;
import io.millrace.tools.groups.QueueSummary;
import io.millrace.tools.output.Table;
import io.millrace.tools.records.RecordText;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace queue peek}. */
@Command(
    name = "peek",
    description = {
      "Shows the first messages of a queue without taking them.",
      "",
      "Messages are shown by partition and offset, whatever their priority. The table shortens long keys and values; --json has whole messages, with their headers."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace queue peek jobs",
      "  millrace queue peek jobs --max-messages 100 --json",
      "  millrace queue peek jobs --partition 2 --offset 5000"
    })
final class QueuePeekCommand implements Callable<Integer> {

  private static final int PAGE_MESSAGES = 100;
  private static final int PAGE_BYTES = 8 << 20;
  private static final int CELL_CHARS = 60;

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private QueueArgument queue;

  @Option(
      names = {"-n", "--max-messages"},
      paramLabel = "N",
      description = "Show at most N messages. Default: 10.")
  private int maxMessages = 10;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Show only this partition.")
  private @Nullable Integer onlyPartition;

  @Option(
      names = "--offset",
      paramLabel = "OFFSET",
      description = "Skip the messages before this offset.")
  private long fromOffset;

  @Override
  public Integer call() {
    String topic = queue.topic();
    if (maxMessages < 1) {
      throw new CommandFailure(
          ExitCode.USAGE, "--max-messages is " + maxMessages + ", expected 1 or more", null);
    }
    Table table = new Table(">PARTITION", ">OFFSET", ">AGE", ">ATTEMPTS", "STATE", "KEY", "VALUE");
    try (Admin admin = cluster.admin()) {
      QueueSummary summary = chosen(queue.require(admin, cluster));
      int shown = 0;
      for (QueuePartition partition : summary.partitions()) {
        shown +=
            peek(
                admin,
                new TopicPartition(topic, partition.partition()),
                maxMessages - shown,
                table);
      }
      if (table.isEmpty()) {
        console.say("No messages.");
      } else {
        console.print(table);
        if (shown == maxMessages && shown < summary.depth()) {
          console.say(
              shown + " of " + summary.depth() + " messages. For more, use --max-messages.");
        }
      }
    }
    return ExitCode.OK;
  }

  private QueueSummary chosen(QueueSummary all) {
    if (onlyPartition == null) {
      return all;
    }
    for (QueuePartition partition : all.partitions()) {
      if (partition.partition() == onlyPartition) {
        return all.only(partition);
      }
    }
    throw new CommandFailure(
        ExitCode.FAILED,
        "queue " + all.topic() + " has no partition " + onlyPartition,
        "To see its partitions: millrace queue describe " + all.topic());
  }

  /** Returns the number of messages shown. */
  private int peek(Admin admin, TopicPartition partition, int limit, Table table) {
    int shown = 0;
    long next = fromOffset;
    while (shown < limit) {
      List<PeekedMessage> page =
          cluster.await(
              admin.peekQueue(
                  partition,
                  queue.group(),
                  next,
                  Math.min(PAGE_MESSAGES, limit - shown),
                  PAGE_BYTES));
      if (page.isEmpty()) {
        break;
      }
      page.forEach(message -> show(message, table));
      shown += page.size();
      next = page.get(page.size() - 1).record().offset() + 1;
    }
    return shown;
  }

  private void show(PeekedMessage message, Table table) {
    ConsumerRecord<byte[], byte[]> record = message.record();
    String state = message.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    Long due = message.due() == null ? null : message.due().toEpochMilli();
    if (console.json()) {
      Map<String, Object> json = new LinkedHashMap<>(RecordText.toJson(record));
      json.put("state", state);
      json.put("deliveryCount", message.deliveryCount());
      json.put("due", due);
      json.put("member", message.memberId());
      console.printJson(json);
    } else {
      long now = System.currentTimeMillis();
      table.row(
          record.partition(),
          record.offset(),
          record.timestamp() < 0 ? "-" : Ages.text(now - record.timestamp()),
          message.deliveryCount(),
          due == null ? state : "due in " + Ages.text(due - now),
          shortened(record.key()),
          shortened(record.value()));
    }
  }

  private static String shortened(byte @Nullable [] bytes) {
    String text = bytes == null ? "-" : new String(bytes, StandardCharsets.UTF_8);
    return text.length() <= CELL_CHARS ? text : text.substring(0, CELL_CHARS) + "...";
  }
}
