package io.millrace.tools.transactions;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.MillraceException;
import io.millrace.client.TransactionDescription;
import io.millrace.client.TransactionListing;
import io.millrace.client.TransactionListings;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The transactional ids that coordinators know.
 *
 * @param open those with an open transaction
 * @param idle the number of the others
 * @param unanswered brokers whose ids are missing
 */
public record KnownTransactions(
    List<TransactionDescription> open, int idle, Collection<BrokerInfo> unanswered) {

  /** Asks all brokers. Reports on standard error which ones did not answer. */
  public static KnownTransactions read(Admin admin, ClusterOptions cluster, Console console) {
    TransactionListings listings = list(admin, cluster, console);
    List<String> busy =
        listings.transactions().stream()
            .filter(each -> each.state().isOpen())
            .map(TransactionListing::transactionalId)
            .toList();
    List<TransactionDescription> open = new ArrayList<>();
    if (!busy.isEmpty()) {
      var answers = admin.describeTransactions(busy);
      for (String id : busy) {
        find(answers, id, cluster).filter(each -> each.state().isOpen()).ifPresent(open::add);
      }
    }
    return new KnownTransactions(
        open, listings.transactions().size() - open.size(), listings.unanswered().keySet());
  }

  /** Empty if the id does not exist. */
  static Optional<TransactionDescription> find(
      Map<String, CompletableFuture<TransactionDescription>> answers,
      String id,
      ClusterOptions cluster) {
    try {
      return Optional.of(cluster.await(answers.get(id)));
    } catch (MillraceException failure) {
      if (failure.error() == ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** The open transaction of a producer; empty if no coordinator knows it. */
  public Optional<TransactionDescription> of(long producerId) {
    return open.stream().filter(each -> each.producerId() == producerId).findFirst();
  }

  /** Lists all ids, and names the brokers that do not answer. */
  static TransactionListings list(Admin admin, ClusterOptions cluster, Console console) {
    TransactionListings listings = cluster.await(admin.listTransactions());
    listings
        .unanswered()
        .forEach(
            (broker, reason) ->
                console
                    .err()
                    .println(
                        "millrace: broker "
                            + broker
                            + " did not answer, so its transactions are missing: "
                            + reason.getMessage()));
    return listings;
  }
}
