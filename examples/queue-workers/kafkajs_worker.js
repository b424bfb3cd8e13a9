// A queue worker with KafkaJS. Arguments: BOOTSTRAP VIEW
const { randomUUID } = require('crypto')
const { setTimeout: sleep } = require('timers/promises')
const { Kafka, Partitioners } = require('kafkajs')

const JOB_SECONDS = Number(process.env.JOB_SECONDS ?? 0)
const RENEW_SECONDS = Number(process.env.RENEW_SECONDS ?? 5) // at most a third of the lock

const [bootstrap, view] = process.argv.slice(2)
const kafka = new Kafka({ brokers: bootstrap.split(',') })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
// Alone in its consumer group, the consumer reads all partitions.
const consumer = kafka.consumer({ groupId: `worker-${randomUUID()}`, maxWaitTimeInMs: 500 })

// A job must not block the event loop, which renews the locks.
async function work(value) {
  try {
    await sleep(1000 * JOB_SECONDS)
    console.log(`result ${100n / BigInt(value.toString())}`)
    return 'accept'
  } catch (error) {
    return error instanceof SyntaxError ? 'reject' : 'release'
  }
}

async function answer({ partition, message: { value, headers } }, outcome) {
  try {
    await producer.send({ topic: view, messages: [{ partition, key: headers['queue-receipt'], value: outcome }] })
    if (outcome !== 'renew') console.log(`${outcome} ${value} attempt ${headers['queue-delivery-count']}`)
    return true
  } catch (error) {
    console.error(`the job may come again: ${error}`)
    return false
  }
}

const jobs = new Map() // by partition and offset: the job that is running, and those that wait
let lastJob = Promise.resolve()
let disconnected = null // a promise, once the worker is stopping

// Returns at once, so that the consumer goes on with its heartbeats and shows us the jobs that wait.
async function eachMessage(job) {
  const id = `${job.partition}:${job.message.headers['queue-offset']}`
  const isKnown = jobs.has(id)
  jobs.set(id, job)
  if (isKnown) return // A new leader delivers a job again. Only its receipt changes then.
  lastJob = lastJob.then(async () => {
    // If a renewal has failed, another worker may have the job by now.
    const outcome = disconnected || jobs.get(id).isLost ? 'return' : await work(job.message.value)
    await disconnected // an earlier answer would let the consumer fetch another job
    const newest = jobs.get(id)
    jobs.delete(id)
    await answer(newest, outcome)
  })
}

async function renew(job) {
  job.isLost = !(await answer(job, 'renew'))
}

async function main() {
  const stopping = new Promise((resolve) => process.on('SIGINT', resolve).on('SIGTERM', resolve))
  await producer.connect()
  await consumer.subscribe({ topic: view })
  await consumer.run({ autoCommit: false, eachMessage })
  const renewals = setInterval(() => jobs.forEach(renew), 1000 * RENEW_SECONDS)

  await stopping
  disconnected = consumer.disconnect()
  await disconnected
  await lastJob
  clearInterval(renewals)
  await producer.disconnect()
}

main()
