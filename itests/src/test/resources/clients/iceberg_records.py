"""Writes and reads the topics avro, protobuf and jsonschema with Confluent's serializers.

BOOTSTRAP REGISTRY produce VERSION   committed, aborted and undecodable records; version 2 of the schemas adds a field
BOOTSTRAP REGISTRY consume           prints what a read_committed consumer gets, as iceberg_rows.py prints rows
"""
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext, SerializationError
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, text_format

PARTITIONS = 3
kafka = {"bootstrap.servers": sys.argv[1]}
registry = SchemaRegistryClient({"url": sys.argv[2]})


def protobuf_class(version):
    note = 'field { name: "note" number: 3 type: TYPE_STRING }' if version == 2 else ""
    pool = descriptor_pool.DescriptorPool()
    pool.Add(text_format.Parse(f'''name: "order.proto" syntax: "proto3" message_type {{ name: "Order"
        field {{ name: "items" number: 1 type: TYPE_STRING label: LABEL_REPEATED }}
        field {{ name: "quantity" number: 2 type: TYPE_INT32 }} {note} }}''', descriptor_pb2.FileDescriptorProto()))
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("Order"))


def serializers(version):
    fields = [{"name": "items", "type": {"type": "array", "items": "string"}}, {"name": "quantity", "type": "int"}]
    properties = {"items": {"type": "array", "items": {"type": "string"}}, "quantity": {"type": "integer"}}
    if version == 2:
        fields[1]["type"] = "long"
        fields.append({"name": "note", "type": ["null", "string"], "default": None})
        properties["note"] = {"type": "string"}
    order = protobuf_class(version)
    protobuf = ProtobufSerializer(order, registry)
    return {
        "avro": AvroSerializer(registry, json.dumps({"type": "record", "name": "Order", "fields": fields})),
        "protobuf": lambda value, context: protobuf(order(**value), context),
        "jsonschema": JSONSerializer(json.dumps(
            {"title": "Order", "type": "object", "properties": properties, "additionalProperties": False}), registry)}


def produce(version):
    formats = serializers(version)
    producer = Producer(kafka | {"transactional.id": "orders", "compression.type": "zstd"})
    producer.init_transactions(60)
    for end in producer.commit_transaction, producer.abort_transaction, producer.commit_transaction:
        producer.begin_transaction()
        for topic, serialize in formats.items():
            context = SerializationContext(topic, MessageField.VALUE)
            orders = [{"items": ["rope", f"sail {n}"], "quantity": n} | ({"note": f"note {n}"} if version == 2 else {})
                      for n in range(1, 99)]
            for n, value in enumerate([serialize(order, context) for order in orders] + [b"plain text", None]):
                producer.produce(topic, value, f"key {n}", n % PARTITIONS, headers={"trace": str(n)})
        producer.flush(60)
        end(60)


def consume():
    protobuf = ProtobufDeserializer(protobuf_class(2), schema_registry_client=registry)
    formats = {"avro": AvroDeserializer(registry),
               "protobuf": lambda value, context: json_format.MessageToDict(protobuf(value, context)),
               "jsonschema": JSONDeserializer(None, schema_registry_client=registry)}
    consumer = Consumer(kafka | {"group.id": "check", "isolation.level": "read_committed", "enable.partition.eof": True,
                                 "enable.auto.commit": False})
    unfinished = {(topic, partition) for topic in formats for partition in range(PARTITIONS)}
    consumer.assign([TopicPartition(*place, OFFSET_BEGINNING) for place in unfinished])
    while unfinished:
        record = consumer.poll(60)
        if record.error():
            assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
            unfinished.discard((record.topic(), record.partition()))
            continue
        row = {"topic": record.topic(), "partition": record.partition(), "offset": record.offset(),
               "timestamp": record.timestamp()[1], "key": record.key().decode(), "trace": record.headers()[0][1].decode(),
               "items": None, "quantity": None, "note": None, "bytes": None, "failed": False}
        try:
            if record.value() is not None:
                row |= formats[record.topic()](record.value(), SerializationContext(record.topic(), MessageField.VALUE))
        except SerializationError:
            row |= {"bytes": record.value().decode(), "failed": True}
        print(json.dumps(row))


if sys.argv[3] == "produce":
    produce(int(sys.argv[4]))
else:
    consume()
