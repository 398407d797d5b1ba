"""The program that the test class SteadyProgram describes, with confluent-kafka. Arguments: bootstrap servers, name, partitions."""
import os
import sys
import threading
import time
import traceback

from confluent_kafka import Consumer, KafkaException, Producer

PAUSE_SECONDS = 0.25
bootstrap, name, partitions = sys.argv[1:]
connection = {"bootstrap.servers": bootstrap}


def report(activity):
    os.write(1, f"{activity}\n".encode())


def send(producer):
    errors = []
    for partition in range(int(partitions)):
        producer.produce(name, "value", partition=partition, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    assert not any(errors), errors


def produce():
    producer = Producer(connection)
    while True:
        send(producer)
        report("produced")
        time.sleep(PAUSE_SECONDS)


def transact():
    producer = Producer({**connection, "transactional.id": name})
    producer.init_transactions()
    while True:
        producer.begin_transaction()
        send(producer)
        producer.commit_transaction()
        report("transacted")
        time.sleep(PAUSE_SECONDS)


def consume():
    consumer = Consumer({**connection, "group.id": name})
    consumer.subscribe([name])
    while True:
        read = {record.partition() for record in consumer.consume(1000, PAUSE_SECONDS) if not record.error()}
        try:
            if read:
                consumer.commit(asynchronous=False)
            for partition in read:
                report(f"consumed {partition}")
        except KafkaException:
            # librdkafka gives up a commit after two retries. The next one covers its offsets.
            traceback.print_exc()


def fail(failure):
    traceback.print_exception(failure.exc_value)
    os._exit(1)


threading.excepthook = fail
for work in produce, transact, consume:
    threading.Thread(target=work).start()
