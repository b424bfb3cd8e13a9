package io.millrace.bench.workload;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs clients on threads of their own. */
public final class Parallel {
  public interface Client {
    /** Returns how much it has done. */
    long run(int index) throws Exception;
  }

  private Parallel() {}

  public static long sum(int clients, Client client)
      throws InterruptedException, ExecutionException {
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      long sum = 0;
      for (Future<Long> done :
          IntStream.range(0, clients)
              .mapToObj(index -> threads.submit(() -> client.run(index)))
              .toList()) {
        sum += done.get();
      }
      return sum;
    } finally {
      threads.shutdownNow();
    }
  }
}
