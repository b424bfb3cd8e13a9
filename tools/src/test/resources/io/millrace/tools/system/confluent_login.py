"""Sends a record over TLS with SCRAM, reads it in a group and prints it."""
import sys

from confluent_kafka import Consumer, Producer

address, authority, user, password, topic = sys.argv[1:]
settings = {
    "bootstrap.servers": address,
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": authority,
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.username": user,
    "sasl.password": password,
}
producer = Producer(settings)
producer.produce(topic, b"hello")
producer.flush()
consumer = Consumer({**settings, "group.id": topic, "auto.offset.reset": "earliest"})
consumer.subscribe([topic])
print("read", consumer.poll().value().decode())
consumer.close()
