package io.millrace.tools.e2e;

// The program in docs/tutorial.md. QueueOnNodeTest runs it.

import io.millrace.client.Deserializers;
import io.millrace.client.Queue;

public class Worker {
  public static void main(String[] args) {
    Queue.builder("jobs", Deserializers.string(), Deserializers.string())
        .bootstrapServers(args.length > 0 ? args[0] : "localhost:9092")
        .concurrency(8)
        .build()
        .receive(job -> System.out.println("working on " + job.value()));
  }
}
