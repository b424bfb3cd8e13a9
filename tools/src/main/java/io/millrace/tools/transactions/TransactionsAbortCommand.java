package io.millrace.tools.transactions;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.TransactionDescription;
import io.millrace.client.TransactionState;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace transactions abort}. */
@Command(
    name = "abort",
    description = {
      "Aborts open transactions.",
      "",
      "The producer of a transaction gets an error and cannot continue: restart the application. If it is only slow, wait instead. Brokers abort a transaction when it times out."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace transactions abort billing-1", "  millrace transactions abort --hanging"})
final class TransactionsAbortCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private Confirmation confirmation;
  @Mixin private HangingOptions hanging;

  @Parameters(
      arity = "0..*",
      hideParamSyntax = true,
      paramLabel = "ID...",
      description = "Transactional ids.")
  private List<String> ids = List.of();

  @Override
  public Integer call() {
    if (hanging.chosen() == !ids.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          hanging.chosen()
              ? "--hanging cannot be combined with transactional ids"
              : "no transaction given; use a transactional id or --hanging",
          "To see open transactions: millrace transactions list");
    }
    try (Admin admin = cluster.admin()) {
      return (hanging.chosen() ? abortHanging(admin) : abortKnown(admin))
          ? ExitCode.OK
          : ExitCode.FAILED;
    }
  }

  private boolean abortKnown(Admin admin) {
    boolean isDone = true;
    var answers = admin.describeTransactions(ids);
    if (confirmation.stops(console, () -> preview(answers))) {
      return ids.stream().allMatch(id -> KnownTransactions.find(answers, id, cluster).isPresent());
    }
    for (String id : ids) {
      Optional<TransactionDescription> found = KnownTransactions.find(answers, id, cluster);
      if (found.isEmpty()) {
        TransactionsDescribeCommand.sayUnknown(id, cluster, console);
        isDone = false;
      } else if (found.get().state() == TransactionState.ONGOING) {
        String age = TransactionText.age(found.get(), System.currentTimeMillis());
        isDone &=
            report(
                "transactionalId",
                id,
                admin.abortTransaction(id),
                "the transaction of " + id + ", which was open for " + age);
      } else {
        console.say(id + " has no open transaction.");
      }
    }
    return isDone;
  }

  private List<String> preview(Map<String, CompletableFuture<TransactionDescription>> answers) {
    List<String> changes = new ArrayList<>();
    for (String id : ids) {
      Optional<TransactionDescription> found = KnownTransactions.find(answers, id, cluster);
      if (found.isEmpty() && confirmation.isDryRun()) {
        TransactionsDescribeCommand.sayUnknown(id, cluster, console);
      } else if (found.isPresent() && found.get().state() == TransactionState.ONGOING) {
        changes.add("abort the transaction of " + id + ", and discard its records");
      }
    }
    return changes;
  }

  private boolean abortHanging(Admin admin) {
    List<HangingTransaction> found =
        HangingTransaction.find(admin, cluster, console, hanging.before());
    if (found.isEmpty()) {
      console.say("No hanging transactions.");
    }
    if (confirmation.stops(
        console,
        () ->
            found.stream()
                .map(each -> "abort " + text(each) + ", and discard its records")
                .toList())) {
      return true;
    }
    boolean isDone = true;
    for (HangingTransaction each : found) {
      isDone &=
          report(
              "partition",
              each.partition().toString(),
              admin.abortHangingTransaction(each.partition(), each.producer()),
              text(each));
    }
    return isDone;
  }

  private static String text(HangingTransaction hanging) {
    return "the transaction of producer "
        + hanging.producer().producerId()
        + " in "
        + hanging.partition();
  }

  private boolean report(
      String field, String subject, CompletableFuture<Void> answer, String transaction) {
    String failure = null;
    try {
      cluster.await(answer.thenApply(done -> true));
      console.say("Aborted " + transaction + ".");
    } catch (MillraceException e) {
      failure = e.getMessage();
      console.err().println("millrace: cannot abort " + transaction + ": " + failure);
    }
    if (console.json()) {
      console.printJson(json(field, subject, failure));
    }
    return failure == null;
  }

  private static Map<String, Object> json(String field, String subject, @Nullable String failure) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put(field, subject);
    json.put("aborted", failure == null);
    json.put("failure", failure);
    return json;
  }
}
