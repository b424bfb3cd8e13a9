package io.millrace.tools.transactions;

import io.millrace.client.Admin;
import io.millrace.client.PartitionProducer;
import io.millrace.client.TopicPartition;
import io.millrace.client.TransactionDescription;
import io.millrace.client.TransactionListing;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NoEffect;
import io.millrace.tools.groups.Ages;
import io.millrace.tools.output.Table;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace transactions list}. */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "Lists open transactions.",
      "",
      "WAITING is what read_committed consumers cannot read yet because of the transaction."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace transactions list",
      "  millrace transactions list --all",
      "  millrace transactions list --hanging"
    })
@NoEffect(of = "--all", with = "--hanging")
final class TransactionsListCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private HangingOptions hanging;

  @Option(
      names = "--all",
      description = "List all transactional ids, including those without an open transaction.")
  private boolean all;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      if (hanging.chosen()) {
        printHanging(HangingTransaction.find(admin, cluster, console, hanging.before()));
        return ExitCode.OK;
      }
      if (all) {
        printAll(KnownTransactions.list(admin, cluster, console).transactions());
        return ExitCode.OK;
      }
      KnownTransactions known = KnownTransactions.read(admin, cluster, console);
      Set<TopicPartition> partitions = new HashSet<>();
      known.open().forEach(each -> partitions.addAll(each.partitions()));
      print(known, HeldPartition.find(admin, cluster, partitions));
      return known.unanswered().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private void print(KnownTransactions known, Map<TopicPartition, HeldPartition> held) {
    long now = System.currentTimeMillis();
    Table table =
        new Table("TRANSACTIONAL ID", "STATE", ">AGE", ">PARTITIONS", "WAITING", "CLIENT");
    for (TransactionDescription each : known.open()) {
      List<HeldPartition> own = heldBy(each, held);
      if (console.json()) {
        console.printJson(TransactionText.json(each, own, now));
      } else {
        table.row(
            each.transactionalId(),
            each.state(),
            TransactionText.age(each, now),
            each.partitions().size(),
            TransactionText.waiting(own),
            TransactionText.client(each));
      }
    }
    if (!table.isEmpty()) {
      console.print(table);
    } else if (known.open().isEmpty()) {
      console.say(
          "No open transactions."
              + (known.idle() == 0 ? "" : " To list all transactional ids, use --all."));
    }
  }

  /** The partitions in which consumers wait for this transaction, and not for an earlier one. */
  static List<HeldPartition> heldBy(
      TransactionDescription transaction, Map<TopicPartition, HeldPartition> held) {
    return held.values().stream()
        .filter(each -> each.holder().producerId() == transaction.producerId())
        .toList();
  }

  private void printAll(List<TransactionListing> ids) {
    Table table = new Table("TRANSACTIONAL ID", "STATE", ">PRODUCER ID", ">COORDINATOR");
    for (TransactionListing each : ids) {
      if (console.json()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("transactionalId", each.transactionalId());
        json.put("state", each.state());
        json.put("producerId", each.producerId());
        json.put("coordinator", each.coordinator());
        console.printJson(json);
      } else {
        table.row(each.transactionalId(), each.state(), each.producerId(), each.coordinator());
      }
    }
    if (!table.isEmpty()) {
      console.print(table);
    } else if (ids.isEmpty()) {
      console.say("No transactional ids.");
    }
  }

  private void printHanging(List<HangingTransaction> transactions) {
    long now = System.currentTimeMillis();
    Table table = new Table("PARTITION", ">PRODUCER ID", ">EPOCH", ">FIRST OFFSET", ">LAST RECORD");
    for (HangingTransaction each : transactions) {
      PartitionProducer producer = each.producer();
      if (console.json()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("partition", each.partition().toString());
        json.put("producerId", producer.producerId());
        json.put("producerEpoch", producer.epoch());
        json.put("firstOffset", producer.transactionStart());
        json.put("lastTimestamp", producer.lastTimestamp());
        console.printJson(json);
      } else {
        table.row(
            each.partition(),
            producer.producerId(),
            producer.epoch(),
            producer.transactionStart(),
            Ages.text(now - producer.lastTimestamp()) + " ago");
      }
    }
    if (!table.isEmpty()) {
      console.print(table);
      console.say("To end them: millrace transactions abort --hanging");
    } else if (transactions.isEmpty()) {
      console.say("No hanging transactions.");
    }
  }
}
