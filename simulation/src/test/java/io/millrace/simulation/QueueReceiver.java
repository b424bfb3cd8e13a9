package io.millrace.simulation;

import static io.millrace.simulation.ClientProcess.firstError;

import io.millrace.coordinator.share.state.ShareCoordinator;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.simulation.ClientProcess.Call;
import io.millrace.simulation.ClientProcess.Target;
import io.millrace.simulation.PipelineModel.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Receives one partition of the output as a queue. Accepts most messages, releases some, and lets
 * the locks of others expire.
 */
final class QueueReceiver {

  private static final byte ACCEPT = 1;
  private static final byte RELEASE = 2;

  private final Pipeline pipeline;
  private final PipelineModel model;
  private final ClientProcess process;
  private final Uuid topicId;
  private final Target leader;
  private int sessionEpoch;

  QueueReceiver(Pipeline pipeline, ClientProcess process, Uuid topicId, int partition) {
    this.pipeline = pipeline;
    this.model = pipeline.model();
    this.process = process;
    this.topicId = topicId;
    this.leader = new Target(pipeline.output, partition);
    fetch();
  }

  private void fetch() {
    var partition = new ShareFetchRequest.FetchPartition(leader.partition(), List.of());
    var request =
        ShareFetchRequest.builder()
            .groupId(Pipeline.QUEUE)
            .memberId(process.name)
            .shareSessionEpoch(sessionEpoch++)
            .maxWaitMs(300)
            .maxRecords(1 + process.random.nextInt(10))
            .topics(List.of(new ShareFetchRequest.FetchTopic(topicId, List.of(partition))))
            .build();
    long sentNanos = process.nowNanos();
    process.ask(
        new Call<>(
            leader,
            2,
            () -> request,
            ShareFetchResponse.class,
            answer ->
                firstError(
                    Stream.concat(
                        Stream.of(answer.errorCode()),
                        partitions(answer).map(one -> one.errorCode())))),
        (response, error) -> {
          if (response == null || error != ErrorCode.NONE) {
            startOver("ShareFetch", error);
            return;
          }
          List<Long> offsets = new ArrayList<>();
          partitions(response).forEach(data -> take(data, sentNanos, offsets));
          if (offsets.isEmpty() || process.random.nextInt(25) == 0) {
            process.within(40, this::fetch);
          } else {
            process.within(20, () -> acknowledge(offsets));
          }
        });
  }

  private static Stream<ShareFetchResponse.PartitionData> partitions(ShareFetchResponse response) {
    return response.responses().stream().flatMap(topic -> topic.partitions().stream());
  }

  private void take(ShareFetchResponse.PartitionData data, long sentNanos, List<Long> offsets) {
    for (RecordBatch batch : Calls.batches(data.records())) {
      for (Record record : Invariants.ofClients(batch)) {
        for (ShareFetchResponse.AcquiredRecords run : data.acquiredRecords()) {
          if (run.firstOffset() <= record.offset() && record.offset() <= run.lastOffset()) {
            model.delivered(at(record.offset()), Calls.valueOf(record), sentNanos);
            offsets.add(record.offset());
            if (run.deliveryCount() > 1) {
              pipeline.reach(Pipeline.REDELIVERY);
            }
          }
        }
      }
    }
  }

  private void acknowledge(List<Long> offsets) {
    List<Position> accepted = new ArrayList<>();
    List<ShareAcknowledgeRequest.AcknowledgementBatch> batches = new ArrayList<>();
    for (long offset : new TreeSet<>(offsets)) {
      boolean accepts = process.random.nextInt(8) != 0;
      batches.add(
          new ShareAcknowledgeRequest.AcknowledgementBatch(
              offset, offset, List.of(accepts ? ACCEPT : RELEASE), "", false));
      if (accepts) {
        accepted.add(at(offset));
      }
    }
    var partition = new ShareAcknowledgeRequest.AcknowledgePartition(leader.partition(), batches);
    var topic = new ShareAcknowledgeRequest.AcknowledgeTopic(topicId, List.of(partition));
    var request =
        new ShareAcknowledgeRequest(
            Pipeline.QUEUE, process.name, sessionEpoch++, false, List.of(topic));
    accepted.forEach(model::acceptRequested);
    pipeline.threaten(
        process.random.nextBoolean() ? leader : new Target(ShareCoordinator.TOPIC, 0), 100);
    process.ask(
        new Call<>(
            leader,
            2,
            () -> request,
            ShareAcknowledgeResponse.class,
            answer ->
                answer.errorCode() != 0
                    ? answer.errorCode()
                    : answer.responses().get(0).partitions().get(0).errorCode()),
        (response, error) -> {
          if (error == ErrorCode.NONE) {
            accepted.forEach(position -> model.accepted(position, process.nowNanos()));
            fetch();
          } else if (error == ErrorCode.INVALID_RECORD_STATE) {
            fetch();
          } else {
            pipeline.reach(Pipeline.ACCEPT_IN_DOUBT);
            startOver("ShareAcknowledge", error);
          }
        });
  }

  private void startOver(String request, ErrorCode error) {
    if (!error.isRetriable()) {
      throw process.unexpected(request, error);
    }
    sessionEpoch = 0;
    process.within(100, this::fetch);
  }

  private Position at(long offset) {
    return new Position(leader.partition(), offset);
  }
}
