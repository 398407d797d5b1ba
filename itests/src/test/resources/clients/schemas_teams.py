"""Writes or reads one order per topic with Confluent's Python serializers. TeamSchemasTest describes the arguments."""
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition, schema_registry
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, text_format

action, url, topics, bootstrap, ca, user, password = sys.argv[1:]
topics = topics.split(",")
kafka = {"bootstrap.servers": bootstrap, "security.protocol": "SASL_SSL", "ssl.ca.location": ca,
         "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": user, "sasl.password": password}
registry = SchemaRegistryClient({"url": url, "ssl.ca.location": ca, "basic.auth.user.info": f"{user}:{password}"})

ORDER = {"item": "anchor", "price": {"currency": {"code": "EUR"}}}
STRATEGIES = {"topic": schema_registry.topic_subject_name_strategy,
              "record": schema_registry.record_subject_name_strategy,
              "topicrecord": schema_registry.topic_record_subject_name_strategy}


def avro(name, fields, *references):
    record = {"type": "record", "name": name, "fields": [{"name": key, "type": kind} for key, kind in fields.items()]}
    return Schema(json.dumps(record), "AVRO", list(references))


def json_schema(name, properties, *references):
    return Schema(json.dumps({"title": name, "type": "object", "properties": properties}), "JSON", list(references))


def proto(file, package, message, fields, *imports):
    """Returns the class that protoc would generate."""
    text = f'name: "{file}" package: "{package}" syntax: "proto3" dependency: {json.dumps(imports)} message_type {{ name: "{message}"'
    for number, (name, kind) in enumerate(fields.items(), 1):
        kind = "TYPE_STRING" if kind == "string" else f'TYPE_MESSAGE type_name: ".{kind}"'
        text += f' field {{ name: "{name}" number: {number} label: LABEL_OPTIONAL type: {kind} }}'
    pool = descriptor_pool.Default()
    pool.AddSerializedFile(text_format.Parse(text + "}", descriptor_pb2.FileDescriptorProto()).SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(f"{package}.{message}"))


proto("common/currency.proto", "common", "Currency", {"code": "string"})
Money = proto("common/money.proto", "common", "Money", {"currency": "common.Currency"}, "common/currency.proto")


def share():
    registry.register_schema("common/currency.avsc", avro("common.Currency", {"code": "string"}))
    registry.register_schema("common/money.avsc", avro(
        "common.Money", {"currency": "common.Currency"}, SchemaReference("common.Currency", "common/currency.avsc", 1)))
    registry.register_schema("common/currency.json", json_schema("Currency", {"code": {"type": "string"}}))
    registry.register_schema("common/money.json", json_schema(
        "Money", {"currency": {"$ref": "currency.json"}}, SchemaReference("currency.json", "common/currency.json", 1)))
    # The serializer registers the file's import too.
    ProtobufSerializer(Money, registry, {"subject.name.strategy": lambda *_: "common/money.proto"})(
        Money(), SerializationContext("none", MessageField.VALUE))


def serde(topic):
    """Each topic has its own record type: schemas with one id would open each other."""
    kind, strategy, place = topic.split(".")[1].split("-")
    package = f"com.sales.{strategy}.{kind}.{place}"
    reading = {"subject.name.strategy": STRATEGIES[strategy]}
    writing = reading | ({"schema.id.serializer": schema_registry.header_schema_id_serializer} if place == "header" else {})
    if kind == "avro":
        schema = avro(package + ".Order", {"item": "string", "price": "common.Money"},
                      SchemaReference("common.Money", "common/money.avsc", 1))
        return (lambda context: AvroSerializer(registry, schema, conf=writing)(ORDER, context),
                AvroDeserializer(registry, conf=reading))
    if kind == "json":
        schema = json_schema(package + ".Order", {"item": {"type": "string"}, "price": {"$ref": "money.json"}},
                             SchemaReference("money.json", "common/money.json", 1))
        return (lambda context: JSONSerializer(schema, registry, conf=writing)(ORDER, context),
                JSONDeserializer(None, schema_registry_client=registry, conf=reading))
    order = proto(topic + ".proto", package, "Order", {"item": "string", "price": "common.Money"}, "common/money.proto")
    return (lambda context: ProtobufSerializer(order, registry, writing)(json_format.ParseDict(ORDER, order()), context),
            lambda value, context: json_format.MessageToDict(ProtobufDeserializer(order, reading, registry)(value, context)))


def write():
    producer = Producer(kafka)
    errors = []
    for topic in topics:
        context = SerializationContext(topic, MessageField.VALUE, [])
        value = serde(topic)[0](context)
        producer.produce(topic, value, headers=context.headers, on_delivery=lambda error, _: errors.append(error))
    producer.flush(60)
    assert errors == [None] * len(topics), errors


def read():
    consumer = Consumer(kafka | {"group.id": user, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING) for topic in topics])
    for _ in topics:
        record = consumer.poll(60)
        assert record is not None and not record.error(), record and record.error()
        context = SerializationContext(record.topic(), MessageField.VALUE, record.headers())
        try:
            order = serde(record.topic())[1](record.value(), context)
            print(record.topic(), "decoded" if order == ORDER else order)
        except SchemaRegistryError as error:
            print(record.topic(), error.http_status_code)
    consumer.close()


{"share": share, "write": write, "read": read}[action]()
