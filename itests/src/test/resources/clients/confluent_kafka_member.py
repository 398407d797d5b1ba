"""A group member that prints what it reads. Arguments: bootstrap servers, topic, group, and one setting as name=value."""
import sys

from confluent_kafka import Consumer

bootstrap, topic, group, setting = sys.argv[1:]
name, value = setting.split("=")
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": group, "auto.offset.reset": "earliest", name: value})
consumer.subscribe([topic])
while True:
    record = consumer.poll(1)
    if record is not None:
        print(record.error() or "read " + record.value().decode(), flush=True)
