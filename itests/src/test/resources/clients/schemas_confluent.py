"""Writes or reads orders with Confluent's Python serializers. SchemaClientsTest describes the arguments."""
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, text_format
from google.protobuf import timestamp_pb2  # noqa: F401, loads the imported file

action, url, topics, bootstrap, *login = sys.argv[1:]
topics = topics.split(",")
owner = topics[0].split("-")[0]
kafka = {"bootstrap.servers": bootstrap}
http = {"url": url}
if login:
    ca, user, password, *token = login
    kafka |= {"security.protocol": "SASL_SSL", "ssl.ca.location": ca, "sasl.mechanism": "SCRAM-SHA-512",
              "sasl.username": user, "sasl.password": password}
    http["ssl.ca.location"] = ca
    if token:
        http |= {"bearer.auth.credentials.source": "STATIC_TOKEN", "bearer.auth.token": token[0],
                 "bearer.auth.logical.cluster": "unused", "bearer.auth.identity.pool.id": "unused"}
    else:
        http["basic.auth.user.info"] = f"{user}:{password}"
registry = SchemaRegistryClient(http)

ORDER = {"item": "anchor", "quantity": 2, "price": {"cents": 250}}


def with_reference(kind, name, money, order):
    subject = f"{owner}-money-{kind}"
    registry.register_schema(subject, Schema(json.dumps(money), kind))
    return Schema(json.dumps(order), kind, [SchemaReference(name, subject, 1)])


def avro_schema():
    return with_reference(
        "AVRO", "shop.Money",
        {"type": "record", "name": "Money", "namespace": "shop", "fields": [{"name": "cents", "type": "int"}]},
        {"type": "record", "name": "Order", "namespace": "shop", "fields": [
            {"name": "item", "type": "string"}, {"name": "quantity", "type": "int"},
            {"name": "price", "type": "shop.Money"}]})


def json_schema():
    return with_reference(
        "JSON", "money.json",
        {"type": "object", "properties": {"cents": {"type": "integer"}}},
        {"title": "Order", "type": "object", "properties": {
            "item": {"type": "string"}, "quantity": {"type": "integer"}, "price": {"$ref": "money.json"}}})


def order_class():
    """What protoc would generate. The serializer registers an import under its file name."""
    pool = descriptor_pool.Default()
    for text in (
            f'''name: "{owner}-money.proto" package: "shop" syntax: "proto3"
                message_type {{ name: "Money" field {{ name: "cents" number: 1 type: TYPE_INT32 }} }}''',
            f'''name: "order.proto" package: "shop" syntax: "proto3"
                dependency: "{owner}-money.proto" dependency: "google/protobuf/timestamp.proto"
                message_type {{ name: "Order"
                  field {{ name: "item" number: 1 type: TYPE_STRING }}
                  field {{ name: "quantity" number: 2 type: TYPE_INT32 }}
                  field {{ name: "price" number: 3 type: TYPE_MESSAGE type_name: ".shop.Money" }}
                  field {{ name: "at" number: 4 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp" }} }}'''):
        file = text_format.Parse(text, descriptor_pb2.FileDescriptorProto())
        for message in file.message_type:
            for field in message.field:
                field.label = field.LABEL_OPTIONAL
        pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


Order = order_class()


def serialize(topic, context):
    conf = {"schema.id.serializer": header_schema_id_serializer} if "-header" in topic else {}
    if "-avro" in topic:
        return AvroSerializer(registry, avro_schema(), conf=conf)(ORDER, context)
    if "-json" in topic:
        return JSONSerializer(json_schema(), registry, conf=conf)(ORDER, context)
    return ProtobufSerializer(Order, registry, conf)(json_format.ParseDict(ORDER, Order()), context)


def deserialize(topic, value, context):
    if "-avro" in topic:
        return AvroDeserializer(registry)(value, context)
    if "-json" in topic:
        return JSONDeserializer(None, schema_registry_client=registry)(value, context)
    return json_format.MessageToDict(ProtobufDeserializer(Order, schema_registry_client=registry)(value, context))


if action == "write":
    producer = Producer(kafka | {"compression.type": "zstd"})
    errors = []
    for topic in topics:
        context = SerializationContext(topic, MessageField.VALUE, [])
        value = serialize(topic, context)
        assert bool(context.headers) == ("-header" in topic)
        producer.produce(topic, value, headers=context.headers, on_delivery=lambda error, _: errors.append(error))
    producer.flush(60)
    assert errors == [None] * len(topics), errors
else:
    consumer = Consumer(kafka | {"group.id": owner, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING) for topic in topics])
    for _ in range(sum(consumer.get_watermark_offsets(TopicPartition(topic, 0), 60)[1] for topic in topics)):
        record = consumer.poll(60)
        assert record is not None and not record.error(), record and record.error()
        context = SerializationContext(record.topic(), MessageField.VALUE, record.headers())
        order = deserialize(record.topic(), record.value(), context)
        # Protobuf leaves out default values.
        print(record.topic(), order.get("item", ""), order.get("quantity", 0), order["price"].get("cents", 0))
    consumer.close()
