// A queue worker with KafkaJS. Arguments: BOOTSTRAP VIEW
const { randomUUID } = require('crypto')
const { Kafka, Partitioners } = require('kafkajs')

const [bootstrap, view] = process.argv.slice(2)
const kafka = new Kafka({ brokers: bootstrap.split(',') })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
// Alone in its consumer group, the consumer reads all partitions.
const consumer = kafka.consumer({ groupId: `worker-${randomUUID()}` })

async function eachMessage({ partition, message: job }) {
  let outcome = 'accept'
  try {
    console.log(`result ${100n / BigInt(job.value.toString())}`)
  } catch (error) {
    outcome = error instanceof SyntaxError ? 'reject' : 'release'
  }
  try {
    await producer.send({ topic: view, messages: [{ partition, key: job.headers['queue-receipt'], value: outcome }] })
    console.log(`${outcome} ${job.value} attempt ${job.headers['queue-delivery-count']}`)
  } catch (error) {
    console.error(`the job may come again: ${error}`)
  }
}

async function main() {
  await producer.connect()
  await consumer.subscribe({ topic: view })
  await consumer.run({ autoCommit: false, eachMessage })
}

main()
