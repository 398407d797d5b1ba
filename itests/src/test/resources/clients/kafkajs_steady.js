// The program that the test class SteadyProgram describes, with kafkajs. Arguments: bootstrap servers, name, partitions.
const { Kafka, logLevel } = require('kafkajs')
const { setTimeout: sleep } = require('timers/promises')

const PAUSE_MS = 250
const [bootstrap, name, partitions] = process.argv.slice(2)
const logCreator = () => ({ log }) => console.error(log.timestamp, log.message, log.broker ?? '', log.error ?? '')
const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.ERROR, logCreator })
const round = { topic: name, messages: Array.from({ length: Number(partitions) }, (_, partition) => ({ partition, value: 'value' })) }

async function produce() {
  const producer = kafka.producer()
  await producer.connect()
  for (;; await sleep(PAUSE_MS)) {
    await producer.send(round).then(() => console.log('produced'), console.error)
  }
}

// kafkajs does not retry a commit whose coordinator moves, so applications replace the producer.
async function transact() {
  for (;; await sleep(PAUSE_MS)) {
    const producer = kafka.producer({ transactionalId: name, maxInFlightRequests: 1, idempotent: true })
    try {
      await producer.connect()
      for (;; await sleep(PAUSE_MS)) {
        const transaction = await producer.transaction()
        await transaction.send(round)
        await transaction.commit()
        console.log('transacted')
      }
    } catch (error) {
      console.error(error)
      await producer.disconnect()
    }
  }
}

async function consume() {
  const consumer = kafka.consumer({ groupId: name })
  consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) =>
    payload.topics[0].partitions.forEach(({ partition }) => console.log(`consumed ${partition}`)))
  await consumer.connect()
  await consumer.subscribe({ topic: name })
  await consumer.run({ eachMessage: async () => {} })
}

produce()
transact()
consume()
