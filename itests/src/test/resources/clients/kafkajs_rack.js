// Consumes a topic from a rack, and prints each value, each join of its group and each change of replica.
// Arguments: bootstrap servers, topic, rack.
const { Kafka, logLevel } = require('kafkajs')

const [bootstrap, topic, rackId] = process.argv.slice(2)
const logCreator = () => ({ log }) => console.log(log.message)
const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.INFO, logCreator })

async function consume() {
  const consumer = kafka.consumer({ groupId: topic, rackId, maxWaitTimeInMs: 500 })
  consumer.on(consumer.events.GROUP_JOIN, () => console.log('joined'))
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => console.log(`value ${message.value}`) })
}

consume()
