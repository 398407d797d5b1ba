"""Writes one record over SASL_SSL as the user admin, reads it back and prints it.

  kafka_python_sasl.py BOOTSTRAP CA_FILE TOPIC MECHANISM PASSWORD_OR_TOKEN
"""
import sys

from kafka import KafkaConsumer, KafkaProducer, TopicPartition

bootstrap, ca_file, topic, mechanism, secret = sys.argv[1:]


class Token:
    def token(self):
        return secret


login = dict(
    bootstrap_servers=bootstrap, security_protocol="SASL_SSL", ssl_cafile=ca_file, sasl_mechanism=mechanism,
    sasl_plain_username="admin", sasl_plain_password=secret, sasl_oauth_token_provider=Token(),
    api_version_auto_timeout_ms=60_000)
KafkaProducer(retries=5, **login).send(topic, b"from python").get(timeout=60)
consumer = KafkaConsumer(auto_offset_reset="earliest", consumer_timeout_ms=60_000, **login)
consumer.assign([TopicPartition(topic, 0)])
print(next(consumer).value.decode())
