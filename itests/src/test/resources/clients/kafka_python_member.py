"""A group member that prints what it reads. Arguments: bootstrap servers, topic, group."""
import sys

from kafka import KafkaConsumer

bootstrap, topic, group = sys.argv[1:]
for record in KafkaConsumer(topic, bootstrap_servers=bootstrap, group_id=group, auto_offset_reset="earliest"):
    print("read", record.value.decode(), flush=True)
