package io.millrace.console.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.console.http.HttpException;
import io.millrace.console.http.Request;
import io.millrace.console.http.Response;
import io.millrace.console.http.Router;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.schemas.client.RecordPart;
import io.millrace.schemas.client.RegistryClient;
import io.millrace.schemas.client.RegistryException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Sends new records and changed copies, and describes the schemas that they should have. */
final class SendRoutes {
  record Sent(
      int partition,
      long offset,
      long timestamp,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}

  private SendRoutes() {}

  static void addTo(Router router) {
    router.get("/api/v1/topics/{topic}/schemas", SendRoutes::schemas);
    router.post("/api/v1/topics/{topic}/records", SendRoutes::send);
    router.post(
        RecordRoutes.RECORD + "/resend", request -> RecordReaders.inTurn(() -> resend(request)));
  }

  private static Map<String, TopicSchema.Description> schemas(Request request)
      throws InterruptedException {
    request.allowOnly("keyMessage", "valueMessage");
    String topic = VisibleTopics.named(request).name();
    if (request.caller().schemaRegistry().isEmpty()) {
      return Map.of();
    }
    return RecordReaders.inTurn(
        () -> SchemaRoutes.withRegistry(request, registry -> schemas(request, registry, topic)));
  }

  private static Map<String, TopicSchema.Description> schemas(
      Request request, RegistryClient registry, String topic) {
    Map<String, TopicSchema.Description> schemas = new TreeMap<>();
    for (RecordPart part : RecordPart.values()) {
      new TopicSchema(registry, topic, part)
          .describe(request.query(part + "Message").orElse(null))
          .ifPresent(schema -> schemas.put(part.toString(), schema));
    }
    return schemas;
  }

  private static Response send(Request request) throws InterruptedException {
    Draft draft = request.body(Draft.class);
 String topic = writable(request, request.path("topic"), draft);
    if (draft.topic() != null) {
      throw new IllegalArgumentException("'topic' is only for a resend; the path names the topic");
    }
    // Null deletes a key in a compacted topic, so it must be explicit.
    Inputs.required("value", draft.value());
    DraftEncoder encoder = new DraftEncoder(request, topic, draft, null);
    // Parsed schemas can be as large as records.
    return produce(request,
        draft,
        draft.needsSchemas() ? RecordReaders.inTurn(encoder::encode) : encoder.encode());
  }

  private static Response resend(Request request) {
    Draft draft = request.body(Draft.class);
    String topic = writable(request, Objects.requireNonNullElse(draft.topic(), request.path("topic")), draft);
    return produce(request,
        draft,
        new DraftEncoder(request, topic, draft, RecordRoutes.read(request)).encode());
  }

  /** A producer would wait for an unknown topic, or create it. */
  private static String writable(Request request, String name, Draft draft) {
    TopicImage topic = VisibleTopics.named(request, name);
    request.caller().require(AclOperation.WRITE, Resource.topic(name));
    if (draft.partition() != null) { VisibleTopics.partition(topic, draft.partition()); }
return name;
  }

  private static Response produce(
      Request request, Draft draft, ProducerRecord<byte[], byte[]> record) {
    List<String> objections =
        request
            .caller()
            .schemaRegistry()
            .map(registry -> objections(registry, record))
            .orElse(List.of());
    if (draft.strict() && !objections.isEmpty()) {
      throw new HttpException(409, "Nothing was sent. " + String.join(" ", objections));
    }
    RecordMetadata sent = request.caller().producer().send(record).join();
    return Response.json(
        201, new Sent(sent.partition(), sent.offset(), sent.timestamp(), objections));
  }

  private static List<String> objections(
      RegistryClient registry, ProducerRecord<byte[], byte[]> record) {
    try {
      return Stream.of(RecordPart.values())
          .flatMap(
              part -> new TopicSchema(registry, record.topic(), part).objection(record).stream())
          .toList();
    } catch (RegistryException | IllegalArgumentException e) {
      return List.of("The record cannot be checked against the topic's schemas: " + e.getMessage());
    }
  }
}
