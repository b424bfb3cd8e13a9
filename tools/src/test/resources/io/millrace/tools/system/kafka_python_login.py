"""Sends a record over TLS with SCRAM (handshake version 0), reads it in a group and prints it."""
import sys

from kafka import KafkaConsumer, KafkaProducer

address, authority, user, password, topic = sys.argv[1:]
settings = dict(
    bootstrap_servers=address,
    api_version_auto_timeout_ms=30000,
    security_protocol="SASL_SSL",
    ssl_cafile=authority,
    sasl_mechanism="SCRAM-SHA-256",
    sasl_plain_username=user,
    sasl_plain_password=password,
)
KafkaProducer(**settings).send(topic, b"hello").get()
consumer = KafkaConsumer(topic, group_id=topic, auto_offset_reset="earliest", **settings)
print("read", next(consumer).value.decode())
