// Sends a record over TLS with SCRAM, reads it in a group and prints it.
const fs = require('fs');
const { Kafka } = require('kafkajs');

const [address, authority, username, password, topic] = process.argv.slice(2);
const kafka = new Kafka({
  brokers: [address],
  connectionTimeout: 30000,
  ssl: { ca: fs.readFileSync(authority) },
  sasl: { mechanism: 'scram-sha-512', username, password },
});

async function main() {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'hello' }] });
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      console.log(`read ${message.value}`);
      process.exit(0);
    },
  });
}

main();
