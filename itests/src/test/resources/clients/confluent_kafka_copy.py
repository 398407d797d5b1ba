"""The steps of the test class TransactionalCopy with confluent-kafka. Arguments: bootstrap servers, CA file, user, password."""
import sys

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic

RECORDS = 30
bootstrap, ca_file, user, password = sys.argv[1:]
source, sink = user + "-in", user + "-out"
connection = {
    "bootstrap.servers": bootstrap,
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": ca_file,
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.username": user,
    "sasl.password": password,
}


def subscribe(topic, group, protocol):
    consumer = Consumer({**connection, "group.id": group, "group.protocol": protocol, "isolation.level": "read_committed",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([topic])
    return consumer


def read(consumer, count):
    for _ in range(count):
        record = consumer.poll(60)
        assert record is not None and not record.error(), record and record.error()
        yield record.value().decode()


admin = AdminClient(connection)
for created in admin.create_topics([NewTopic(source, 3), NewTopic(sink, 3)]).values():
    created.result()

producer = Producer({**connection, "enable.idempotence": True, "compression.type": "lz4"})
for i in range(RECORDS):
    producer.produce(source, key=f"key{i}", value=f"value{i}")
assert producer.flush(60) == 0

copier = Producer({**connection, "transactional.id": user})
copier.init_transactions(60)
copier.begin_transaction()
copier.produce(sink, value="aborted")
copier.flush(60)
copier.abort_transaction(60)

consumer = subscribe(source, user, "consumer")
for _ in range(RECORDS // 10):
    copier.begin_transaction()
    for value in read(consumer, 10):
        copier.produce(sink, key=value, value=value.upper())
    copier.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata(), 60)
    copier.commit_transaction(60)
consumer.close()

printer = subscribe(sink, user + "-printer", "classic")
print("\n".join(read(printer, RECORDS)))
printer.close()
