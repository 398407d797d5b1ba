// The steps of the test class TransactionalCopy with @platformatic/kafka. Arguments: bootstrap servers, CA file, user, password.
import { readFileSync } from "node:fs";
import { Admin, Consumer, FetchIsolationLevels, Producer, stringDeserializers, stringSerializers } from "@platformatic/kafka";

const RECORDS = 30;
const [bootstrap, caFile, username, password] = process.argv.slice(2);
const [source, sink] = [`${username}-in`, `${username}-out`];
const connection = {
  clientId: username,
  bootstrapBrokers: bootstrap.split(","),
  tls: { ca: readFileSync(caFile) },
  sasl: { mechanism: "SCRAM-SHA-512", username, password },
};
const writing = { ...connection, serializers: stringSerializers, idempotent: true };

async function forEachRecord(topic, groupId, groupProtocol, action) {
  const consumer = new Consumer({ ...connection, groupId, groupProtocol, deserializers: stringDeserializers });
  const stream = await consumer.consume({
    topics: [topic],
    mode: "earliest",
    autocommit: false,
    isolationLevel: FetchIsolationLevels.READ_COMMITTED,
    maxWaitTime: 200,
  });
  let count = 0;
  for await (const record of stream) {
    await action(record, consumer);
    if (++count === RECORDS) break;
  }
  await consumer.close(true);
}

const admin = new Admin(connection);
await admin.createTopics({ topics: [source, sink], partitions: 3, replicas: 3 });
await admin.close();

const producer = new Producer({ ...writing, compression: "gzip" });
await producer.send({ messages: Array.from({ length: RECORDS }, (_, i) => ({ topic: source, key: `key${i}`, value: `value${i}` })) });
await producer.close();

// Later versions of AddPartitionsToTxn are meant for brokers, and need a right on the cluster.
const copier = new Producer({ ...writing, transactionalId: username, apiVersions: { 24: 3 } });
const aborted = await copier.beginTransaction();
await aborted.send({ messages: [{ topic: sink, key: "key", value: "aborted" }] });
await aborted.abort();

await forEachRecord(source, username, "classic", async (record, consumer) => {
  const transaction = await copier.beginTransaction();
  await transaction.send({ messages: [{ topic: sink, key: record.key, value: record.value.toUpperCase() }] });
  await transaction.addConsumer(consumer);
  await transaction.addOffset(record);
  await transaction.commit();
});
await copier.close();

await forEachRecord(sink, `${username}-printer`, "consumer", (record) => console.log(record.value));
