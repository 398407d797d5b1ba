// What a user's Node.js program does, with the kafkajs library.
//
//   kafkajs_client.js BOOTSTRAP create TOPIC PARTITIONS
//   kafkajs_client.js BOOTSTRAP produce TOPIC COUNT COMPRESSION    key<i>, value<i>; COMPRESSION: none, gzip
//   kafkajs_client.js BOOTSTRAP group TOPIC COUNT GROUP            as a group's member; commits, prints the values
//   kafkajs_client.js BOOTSTRAP offsets TOPIC                      prints partition, first and next offset
//   kafkajs_client.js BOOTSTRAP transactions TOPIC                 commits and aborts, with offsets of the group TOPIC
const { Kafka, CompressionTypes, logLevel } = require('kafkajs')

// kafkajs 2.2.4 means to retry TxnOffsetCommit while a coordinator starts, but looks for these errors under the wrong names.
const COORDINATOR_ERRORS = ['GROUP_LOAD_IN_PROGRESS', 'GROUP_COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR_FOR_GROUP']

async function sendOffsets(transaction, offsets) {
  for (let attemptsLeft = 300; ; attemptsLeft--) {
    try {
      return await transaction.sendOffsets(offsets)
    } catch (error) {
      if (attemptsLeft === 0 || !COORDINATOR_ERRORS.includes(error.type) || !error.stack.includes('txnOffsetCommit')) {
        throw error
      }
      await new Promise(resolve => setTimeout(resolve, 100))
    }
  }
}

const commands = {
  async create(kafka, topic, partitions) {
    const admin = kafka.admin()
    await admin.connect()
    console.log(await admin.createTopics({
      topics: [{ topic, numPartitions: Number(partitions), replicationFactor: 3 }],
    }))
    await admin.disconnect()
  },

  async produce(kafka, topic, count, compression) {
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    for (let from = 0; from < Number(count); from += 100) {
      const messages = []
      for (let i = from; i < Math.min(from + 100, Number(count)); i++) {
        messages.push({ key: `key${i}`, value: `value${i}`, headers: { from: 'kafkajs' } })
      }
      await producer.send({
        topic, messages, acks: -1,
        compression: compression === 'gzip' ? CompressionTypes.GZIP : CompressionTypes.None,
      })
    }
    await producer.disconnect()
  },

  async group(kafka, topic, count, groupId) {
    const consumer = kafka.consumer({ groupId, heartbeatInterval: 500, maxWaitTimeInMs: 500 })
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    let left = Number(count)
    await new Promise((resolve, reject) => {
      consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
      consumer.run({
        eachMessage: async ({ partition, message }) => {
          if (left === 0) {
            return
          }
          console.log(message.value === null ? 'NULL' : message.value.toString())
          await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }])
          if (--left === 0) {
            consumer.pause([{ topic }])
            resolve()
          }
        },
        autoCommit: false,
      }).catch(reject)
    })
    await consumer.disconnect()
  },

  async transactions(kafka, topic) {
    const producer = kafka.producer({ transactionalId: topic, maxInFlightRequests: 1, idempotent: true })
    await producer.connect()
    const steps = [['first', '1'], ['second'], ['aborted', '3'], ['last']]
    for (const [value, offset] of steps) {
      const transaction = await producer.transaction()
      await transaction.send({ topic, messages: [{ value }] })
      if (offset) {
        await sendOffsets(transaction, {
          consumerGroupId: topic, topics: [{ topic, partitions: [{ partition: 0, offset }] }],
        })
      }
      await (value === 'aborted' ? transaction.abort() : transaction.commit())
    }
    await producer.disconnect()
  },

  async offsets(kafka, topic) {
    const admin = kafka.admin()
    await admin.connect()
    for (const { partition, low, high } of await admin.fetchTopicOffsets(topic)) {
      console.log(partition, low, high)
    }
    await admin.disconnect()
  },
}

const [bootstrap, command, ...rest] = process.argv.slice(2)
const kafka = new Kafka({ clientId: 'kafkajs', brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
commands[command](kafka, ...rest).then(() => process.exit(0), error => {
  console.error(error)
  process.exit(1)
})
