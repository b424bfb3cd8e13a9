package io.millrace.tools.transactions;

import io.millrace.client.Admin;
import io.millrace.client.PartitionProducer;
import io.millrace.client.TopicPartition;
import io.millrace.client.TransactionDescription;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import io.millrace.tools.groups.Ages;
import io.millrace.tools.output.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace transactions describe}. */
@Command(
    name = "describe",
    description = {
      "Shows transactional ids and the partitions of their open transactions.",
      "",
      "WAITING is the number of offsets that read_committed consumers cannot read yet because of the transaction."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace transactions describe billing-1"})
final class TransactionsDescribeCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(arity = "1..*", paramLabel = "ID", description = "Transactional ids.")
  private List<String> ids = List.of();

  @Override
  public Integer call() {
    boolean foundAll = true;
    try (Admin admin = cluster.admin()) {
      var answers = admin.describeTransactions(ids);
      for (String id : ids) {
        Optional<TransactionDescription> found = KnownTransactions.find(answers, id, cluster);
        if (found.isEmpty()) {
          foundAll = false;
          sayUnknown(id, cluster, console);
        } else {
          describe(admin, found.get());
        }
      }
    }
    return foundAll ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Reports that a transactional id does not exist. */
  static void sayUnknown(String id, ClusterOptions cluster, Console console) {
    console.err().println("millrace: transactional id '" + id + "' does not exist");
    console.err().println("  " + NameKind.TRANSACTIONAL_ID.hint(cluster, id));
  }

  private void describe(Admin admin, TransactionDescription transaction) {
    Map<TopicPartition, HeldPartition> held =
        transaction.partitions().isEmpty()
            ? Map.of()
            : HeldPartition.find(admin, cluster, transaction.partitions());
    List<HeldPartition> own = TransactionsListCommand.heldBy(transaction, held);
    long now = System.currentTimeMillis();
    if (console.json()) {
      console.printJson(TransactionText.json(transaction, own, now));
      return;
    }
    console.say(
        "Transactional id "
            + transaction.transactionalId()
            + "  "
            + transaction.state()
            + "  client "
            + TransactionText.client(transaction)
            + "  producer "
            + transaction.producerId()
            + " epoch "
            + transaction.producerEpoch()
            + "  coordinator "
            + transaction.coordinator());
    if (!transaction.state().isOpen()) {
      console.say("No open transaction.");
      console.say("");
      return;
    }
    console.say(
        "Open for "
            + TransactionText.age(transaction, now)
            + "; brokers abort it after "
            + Ages.text(transaction.timeoutMillis()));
    Table table = new Table("TOPIC", ">PARTITION", ">FIRST OFFSET", ">WAITING");
    Map<TopicPartition, Long> starts = starts(admin, transaction);
    for (TopicPartition partition : transaction.partitions().stream().sorted().toList()) {
      Long start = starts.get(partition);
      table.row(
          partition.topic(),
          partition.partition(),
          start == null ? "-" : start,
          own.stream()
              .filter(each -> each.partition().equals(partition))
              .map(each -> String.valueOf(each.waiting()))
              .findFirst()
              .orElse("-"));
    }
    console.print(table);
    console.say("");
  }

  private Map<TopicPartition, Long> starts(Admin admin, TransactionDescription transaction) {
    Map<TopicPartition, Long> starts = new TreeMap<>();
    if (transaction.partitions().isEmpty()) {
      return starts;
    }
    admin
        .describeProducers(transaction.partitions())
        .forEach(
            (partition, answer) ->
                HeldPartition.inTime(cluster, answer).orElse(List.of()).stream()
                    .filter(each -> each.producerId() == transaction.producerId())
                    .filter(PartitionProducer::hasTransaction)
                    .forEach(each -> starts.put(partition, each.transactionStart())));
    return starts;
  }
}
