// Writes numbers to a topic and reads them in a group, with a client for Node.js. README.md describes the input and
// the output.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Consumer, Producer } from "@platformatic/kafka";
import kafkajs from "kafkajs";

/** @typedef {(number: string) => Promise<unknown>} Send */

const [client, bootstrap, topic] = process.argv.slice(2);
const { ROUNDTRIP_CA = "", ROUNDTRIP_USER: username = "", ROUNDTRIP_PASSWORD: password = "" } = process.env;
const ca = readFileSync(ROUNDTRIP_CA);

/** @returns {Promise<Send>} */
async function startKafkaJs() {
  const kafka = new kafkajs.Kafka({
    brokers: bootstrap.split(","),
    ssl: { ca },
    sasl: { mechanism: "scram-sha-256", username, password },
    logLevel: kafkajs.logLevel.NOTHING,
  });
  const consumer = kafka.consumer({ groupId: topic });
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    console.error(payload.error);
    if (!payload.restart) {
      process.exit(1);
    }
  });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log(`read ${message.value}`) });
  const producer = kafka.producer();
  await producer.connect();
  return (number) => producer.send({ topic, messages: [{ value: number }] });
}

/** @returns {Promise<Send>} */
async function startPlatformatic() {
  /** @type {import("@platformatic/kafka").BaseOptions} */
  const login = {
    clientId: topic,
    bootstrapBrokers: bootstrap.split(","),
    tls: { ca },
    sasl: { mechanism: "SCRAM-SHA-256", username, password },
  };
  const consumer = new Consumer({ ...login, groupId: topic });
  const stream = await consumer.consume({ topics: [topic], mode: "committed", fallbackMode: "earliest" });
  stream.on("data", (message) => console.log(`read ${message.value}`));
  const producer = new Producer(login);
  // The client ignores "acks" in its constructor, and then waits only for the leader.
  return (number) => producer.send({ acks: -1, messages: [{ topic, value: Buffer.from(number) }] });
}

const send = await (client === "kafkajs" ? startKafkaJs : startPlatformatic)();
for await (const number of createInterface({ input: process.stdin })) {
  await send(number).then(() => console.log(`acknowledged ${number}`), console.error);
}
process.exit();
