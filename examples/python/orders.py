"""Writes orders with an evolving Avro schema, and reads them all with its latest version."""
import os
import sys
import time
from http import HTTPStatus
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.serialization import MessageField, SerializationContext

BOOTSTRAP = os.environ.get("FLOTILLA_BOOTSTRAP", "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094")
REGISTRY = os.environ.get("FLOTILLA_REGISTRY", "http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083")

# Each run has its own topic, and so its own subject, TOPIC-value.
TOPIC = f"example-python-{int(time.time() * 1000)}-orders"
CONTEXT = SerializationContext(TOPIC, MessageField.VALUE)

registry = SchemaRegistryClient({"url": REGISTRY})


def schema(file):
    return Path(__file__).with_name(file).read_text()


def create_topic():
    admin = AdminClient({"bootstrap.servers": BOOTSTRAP})
    admin.create_topics([NewTopic(TOPIC, 1)])[TOPIC].result()
    print(f"Created {TOPIC}")


def check_delivery(error, _record):
    if error:
        raise KafkaException(error)


def write(producer, file, order):
    # The serializer registers its schema on first use, and puts the schema's id into each record.
    serialize = AvroSerializer(registry, schema(file))
    try:
        value = serialize(order, CONTEXT)
    except SchemaRegistryError as error:
        if error.http_status_code != HTTPStatus.CONFLICT:
            raise
        print(f"The registry refused {file}: {error.error_message}")
        return
    producer.produce(TOPIC, value, on_delivery=check_delivery)
    producer.flush()
    print(f"Wrote with {file}: {order}")


def read(file, count):
    # The deserializer fetches each record's own schema by its id, and converts the record to this one.
    deserialize = AvroDeserializer(registry, schema(file))
    consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": TOPIC, "auto.offset.reset": "earliest"})
    try:
        consumer.subscribe([TOPIC])
        for _ in range(count):
            record = consumer.poll(60)
            if record is None:
                sys.exit("No order arrived within a minute")
            if record.error():
                raise KafkaException(record.error())
            print(f"Read with {file}: {deserialize(record.value(), CONTEXT)}")
    finally:
        consumer.close()


def main():
    create_topic()
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True})
    write(producer, "order-v1.avsc", {"item": "anchor", "quantity": 2})
    # Compatible: the new field has a default, so this schema can read the older orders.
    write(producer, "order-v2.avsc", {"item": "rope", "quantity": 5, "shipping": "express"})
    # Incompatible: the older orders have no customer, and the new field has no default.
    write(producer, "order-v3.avsc", {"item": "sail", "quantity": 1, "shipping": "express", "customer": "c-1"})
    read("order-v2.avsc", count=2)


if __name__ == "__main__":
    main()
