// Writes and reads orders with the registry clients of Confluent and kafkajs. SchemaClient.java sends the requests.
import { createInterface } from "node:readline";
import { create, createFileRegistry, createMutableRegistry, fromJson } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
// The package's index would also load the SDKs of three clouds.
import { SchemaRegistryClient } from "@confluentinc/schemaregistry/dist/schemaregistry-client.js";
import { AvroDeserializer, AvroSerializer } from "@confluentinc/schemaregistry/dist/serde/avro.js";
import { JsonDeserializer, JsonSerializer } from "@confluentinc/schemaregistry/dist/serde/json.js";
import { ProtobufDeserializer, ProtobufSerializer } from "@confluentinc/schemaregistry/dist/serde/protobuf.js";
import {
  HeaderSchemaIdSerializer,
  SerdeType,
  SubjectNameStrategyType,
} from "@confluentinc/schemaregistry/dist/serde/serde.js";
import { SchemaRegistry, SchemaType } from "@kafkajs/confluent-schema-registry";

/**
 * @typedef {object} Request
 * @property {"write" | "read"} action
 * @property {"AVRO" | "PROTOBUF" | "JSON"} format
 * @property {string[]} urls
 * @property {string} topic
 * @property {"TOPIC" | "RECORD" | "TOPIC_RECORD"} strategy with TOPIC_RECORD, the schema id goes into a header
 * @property {string} value the item to write, or the record to read in Base64
 * @property {string} schema
 * @property {string} descriptors for Protobuf: a FileDescriptorSet as JSON
 */

/** @param {string[]} baseURLs */
const connect = (baseURLs) => new SchemaRegistryClient({ baseURLs, retriesWaitMs: 50 });

const confluent = {
  /**
   * @param {Request} request
   * @param {Record<string, Buffer>} headers
   */
  async write({ format, urls, topic, strategy, value, schema, descriptors }, headers) {
    const client = connect(urls);
    const config = {
      autoRegisterSchemas: true,
      ...(strategy !== "TOPIC" && { subjectNameStrategyType: SubjectNameStrategyType[strategy] }),
      ...(strategy === "TOPIC_RECORD" && { schemaIdSerializer: HeaderSchemaIdSerializer }),
    };
    if (format === "PROTOBUF") {
      const registry = createMutableRegistry(
        createFileRegistry(fromJson(FileDescriptorSetSchema, JSON.parse(descriptors))),
      );
      const type = registry.getMessage("shop.Order");
      if (!type) throw new Error("the descriptors lack shop.Order");
      const serializer = new ProtobufSerializer(client, SerdeType.VALUE, { ...config, registry });
      return serializer.serialize(topic, create(type, { item: value }), headers);
    }
    const Serializer = format === "AVRO" ? AvroSerializer : JsonSerializer;
    if (strategy !== "TOPIC") {
      return new Serializer(client, SerdeType.VALUE, config).serialize(topic, { item: value }, headers);
    }
    await client.register(`${topic}-value`, { schemaType: format, schema }, false);
    return new Serializer(client, SerdeType.VALUE, { useLatestVersion: true }).serialize(topic, { item: value });
  },

  /** @param {Request} request */
  read({ format, urls, topic, value }) {
    const Deserializer = { AVRO: AvroDeserializer, PROTOBUF: ProtobufDeserializer, JSON: JsonDeserializer }[format];
    return new Deserializer(connect(urls), SerdeType.VALUE, {}).deserialize(topic, Buffer.from(value, "base64"));
  },
};

const kafkajs = {
  /** @param {Request} request */
  async write({ format, urls, topic, value, schema }) {
    const registry = new SchemaRegistry({ host: urls[0] });
    const { id } = await registry.register({ type: SchemaType[format], schema }, { subject: `${topic}-value` });
    return registry.encode(id, { item: value });
  },

  /** @param {Request} request */
  read({ urls, value }) {
    return new SchemaRegistry({ host: urls[0] }).decode(Buffer.from(value, "base64"));
  },
};

const library = process.argv[2] === "kafkajs" ? kafkajs : confluent;
for await (const line of createInterface({ input: process.stdin })) {
  /** @type {Request} */
  const request = JSON.parse(line);
  if (request.action === "write") {
    /** @type {Record<string, Buffer>} */
    const headers = {};
    const record = await library.write(request, headers);
    console.log(record.toString("base64"), headers.__value_schema_id?.toString("base64") ?? "");
  } else {
    console.log((await library.read(request)).item);
  }
}
