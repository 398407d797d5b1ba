// A group member that prints what it reads. Arguments: bootstrap servers, topic, group.
const { Kafka, logLevel } = require('kafkajs')

const [bootstrap, topic, groupId] = process.argv.slice(2)
const consumer = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.WARN }).consumer({ groupId })

consumer.connect()
  .then(() => consumer.subscribe({ topic, fromBeginning: true }))
  .then(() => consumer.run({ eachMessage: async ({ message }) => console.log(`read ${message.value}`) }))
