// Writes one record over SASL_SSL as the user admin, reads it back and prints it.
//
//   kafkajs_sasl.js BOOTSTRAP CA_FILE TOPIC MECHANISM PASSWORD_OR_TOKEN
const fs = require('fs')
const { Kafka, logLevel } = require('kafkajs')

const [bootstrap, caFile, topic, mechanism, secret] = process.argv.slice(2)
const kafka = new Kafka({
  brokers: [bootstrap], logLevel: logLevel.NOTHING, connectionTimeout: 30000,
  ssl: { ca: [fs.readFileSync(caFile, 'utf-8')] },
  sasl: { mechanism, username: 'admin', password: secret, oauthBearerProvider: async () => ({ value: secret }) },
})

async function main() {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'from kafkajs' }] })
  const consumer = kafka.consumer({ groupId: topic, retry: { retries: 10 } })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  return new Promise((resolve, reject) =>
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) }).catch(reject))
}

main().then(value => {
  console.log(value)
  process.exit(0)
}, error => {
  console.error(error)
  process.exit(1)
})
