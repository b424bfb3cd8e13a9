"""Writes and reads orders with Confluent's Python client. The requests are those of clients.js."""

import base64
import json
import sys
from typing import Any

from confluent_kafka.schema_registry import (
    SchemaRegistryClient,
    header_schema_id_serializer,
    record_subject_name_strategy,
    topic_record_subject_name_strategy,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory

CONFIGS: dict[str, dict[str, Any]] = {
    "TOPIC": {},
    "RECORD": {"subject.name.strategy": record_subject_name_strategy},
    "TOPIC_RECORD": {"subject.name.strategy": topic_record_subject_name_strategy, "schema.id.serializer": header_schema_id_serializer},
}


def order_class(request: dict[str, Any]) -> Any:
    files = json_format.Parse(request["descriptors"], descriptor_pb2.FileDescriptorSet())
    return message_factory.GetMessages(files.file)["shop.Order"]


def write(request: dict[str, Any], client: SchemaRegistryClient, context: SerializationContext) -> str:
    order = {"item": request["value"]}
    config = CONFIGS[request["strategy"]]
    if request["format"] == "PROTOBUF":
        message = order_class(request)
        record = ProtobufSerializer(message, client, config)(message(**order), context)
    elif request["format"] == "AVRO":
        record = AvroSerializer(client, request["schema"], conf=config)(order, context)
    else:
        record = JSONSerializer(request["schema"], client, conf=config)(order, context)
    header = dict(context.headers).get("__value_schema_id", b"")
    return f"{base64.b64encode(record).decode()} {base64.b64encode(header).decode()}"


def read(request: dict[str, Any], client: SchemaRegistryClient, context: SerializationContext) -> str:
    record = base64.b64decode(request["value"])
    if request["format"] == "PROTOBUF":
        return str(ProtobufDeserializer(order_class(request), {}, client)(record, context).item)
    deserializer = AvroDeserializer(client) if request["format"] == "AVRO" else JSONDeserializer(None, schema_registry_client=client)
    return str(deserializer(record, context)["item"])


def main() -> None:
    for line in sys.stdin:
        request = json.loads(line)
        action = write if request["action"] == "write" else read
        with SchemaRegistryClient({"url": ",".join(request["urls"]), "retries.wait.ms": 50}) as client:
            print(action(request, client, SerializationContext(request["topic"], MessageField.VALUE, [])), flush=True)


if __name__ == "__main__":
    main()
