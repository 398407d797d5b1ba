// Writes or reads orders with one of two registry clients, which the first argument names. SchemaClientsTest describes the others.
process.env.AWS_EC2_METADATA_DISABLED = 'true' // Confluent's package loads the AWS SDK.
const fs = require('fs')
const https = require('https')
const { Kafka, Partitioners, logLevel } = require('kafkajs')

const [library, action, url, topicList, bootstrap, caFile, username, password] = process.argv.slice(2)
const topics = topicList.split(',')
const owner = topics[0].split('-')[0]
const ca = caFile && fs.readFileSync(caFile)
const agent = ca && new https.Agent({ ca })

const ORDER = { item: 'anchor', quantity: 2, price: { cents: 250 } }
const SCHEMAS = {
  AVRO: {
    reference: 'shop.Money',
    money: JSON.stringify({ type: 'record', name: 'Money', namespace: 'shop', fields: [{ name: 'cents', type: 'int' }] }),
    order: JSON.stringify({
      type: 'record', name: 'Order', namespace: 'shop',
      fields: [{ name: 'item', type: 'string' }, { name: 'quantity', type: 'int' }, { name: 'price', type: 'shop.Money' }],
    }),
  },
  JSON: {
    reference: 'https://shop.invalid/money.json',
    money: JSON.stringify({ $id: 'https://shop.invalid/money.json', type: 'object', properties: { cents: { type: 'integer' } } }),
    order: JSON.stringify({
      type: 'object',
      properties: { item: { type: 'string' }, quantity: { type: 'integer' }, price: { $ref: 'https://shop.invalid/money.json' } },
    }),
  },
  PROTOBUF: {
    reference: 'money.proto',
    money: 'syntax = "proto3"; package shop; message Money { int32 cents = 1; }',
    order: 'syntax = "proto3"; package shop; import "money.proto"; message Order { string item = 1; int32 quantity = 2; Money price = 3; }',
  },
}

const typeOf = (topic) => topic.split('-')[1].toUpperCase()

async function registerOrder(topic, register) {
  const type = typeOf(topic)
  const subject = `${owner}-money-${type}`
  await register(subject, type, SCHEMAS[type].money, undefined)
  return register(`${topic}-value`, type, SCHEMAS[type].order, [{ name: SCHEMAS[type].reference, subject, version: 1 }])
}

function kafkajsClient() {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry')
  const registry = new SchemaRegistry({ host: url, ...(ca && { agent, auth: { username, password } }) })
  const register = (subject, type, schema, references) => registry.register({ type, schema, references }, { subject })
  return {
    serialize: async (topic) => registry.encode((await registerOrder(topic, register)).id, ORDER),
    deserialize: (topic, message) => registry.decode(message.value),
  }
}

// What protoc would generate. The serializer registers an import under its file name.
function protobufTypes() {
  const { create, createFileRegistry, createMutableRegistry, fromJson } = require('@bufbuild/protobuf')
  const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt')
  const field = (name, number, type, typeName) => ({ name, jsonName: name, number, type, label: 'LABEL_OPTIONAL', ...(typeName && { typeName }) })
  const file = (name, dependency, message, ...fields) =>
    ({ name, dependency, package: 'shop', syntax: 'proto3', messageType: [{ name: message, field: fields }] })
  const files = createFileRegistry(fromJson(FileDescriptorSetSchema, {
    file: [
      file(`${owner}-money.proto`, [], 'Money', field('cents', 1, 'TYPE_INT32')),
      file('order.proto', [`${owner}-money.proto`], 'Order',
        field('item', 1, 'TYPE_STRING'), field('quantity', 2, 'TYPE_INT32'), field('price', 3, 'TYPE_MESSAGE', '.shop.Money')),
    ],
  }))
  return { registry: createMutableRegistry(files), order: create(files.getMessage('shop.Order'), ORDER) }
}

function confluentClient() {
  const sr = require('@confluentinc/schemaregistry')
  const client = new sr.SchemaRegistryClient({
    baseURLs: [url],
    ...(ca && {
      createAxiosDefaults: { httpsAgent: agent },
      basicAuthCredentials: { credentialsSource: 'USER_INFO', userInfo: `${username}:${password}` },
    }),
  })
  const register = (subject, schemaType, schema, references) => client.register(subject, { schemaType, schema, references })
  const readers = { AVRO: sr.AvroDeserializer, JSON: sr.JsonDeserializer, PROTOBUF: sr.ProtobufDeserializer }
  return {
    async serialize(topic) {
      if (typeOf(topic) === 'PROTOBUF') {
        const { registry, order } = protobufTypes()
        return new sr.ProtobufSerializer(client, sr.SerdeType.VALUE, { autoRegisterSchemas: true, registry }).serialize(topic, order)
      }
      await registerOrder(topic, register)
      const Writer = typeOf(topic) === 'AVRO' ? sr.AvroSerializer : sr.JsonSerializer
      return new Writer(client, sr.SerdeType.VALUE, { useLatestVersion: true }).serialize(topic, ORDER)
    },
    deserialize: (topic, message) => new readers[typeOf(topic)](client, sr.SerdeType.VALUE, {}).deserialize(topic, message.value, message.headers),
  }
}

async function write(kafka, client) {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  for (const topic of topics) {
    await producer.send({ topic, messages: [{ value: await client.serialize(topic) }] })
  }
}

async function read(kafka, client) {
  const consumer = kafka.consumer({ groupId: owner })
  await consumer.connect()
  await consumer.subscribe({ topics, fromBeginning: true })
  const records = []
  await new Promise((resolve, reject) => consumer.run({
    eachMessage: async (record) => records.push(record) === 2 * topics.length && resolve(),
  }).catch(reject))
  for (const { topic, message } of records) {
    const order = await client.deserialize(topic, message)
    console.log(`${topic} ${order.item} ${order.quantity} ${order.price.cents}`)
  }
}

const kafka = new Kafka({
  brokers: bootstrap.split(','),
  logLevel: logLevel.NOTHING,
  ...(ca && { ssl: { ca: [ca] }, sasl: { mechanism: 'scram-sha-512', username, password } }),
})
const client = library === 'confluent' ? confluentClient() : kafkajsClient()
;(action === 'write' ? write : read)(kafka, client).then(() => process.exit(0), (error) => {
  console.error(error)
  process.exit(1)
})
