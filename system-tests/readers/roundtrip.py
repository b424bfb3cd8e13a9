"""Writes numbers to a topic and reads them in a group, with a Python client. README.md describes the input and the output."""

import asyncio
import logging
import os
import ssl
import sys
import threading
import traceback

CLIENT, BOOTSTRAP, TOPIC = sys.argv[1:4]
CA, USER, PASSWORD = (os.environ[name] for name in ("ROUNDTRIP_CA", "ROUNDTRIP_USER", "ROUNDTRIP_PASSWORD"))
LOGIN = {
    "bootstrap_servers": BOOTSTRAP.split(","),
    "security_protocol": "SASL_SSL",
    "ssl_context": ssl.create_default_context(cafile=CA),
    "sasl_mechanism": "SCRAM-SHA-256",
    "sasl_plain_username": USER,
    "sasl_plain_password": PASSWORD,
}


def report(event, number):
    os.write(1, event + b" " + number + b"\n")


def answered(number, error):
    if error:
        print(number, error, file=sys.stderr)
    else:
        report(b"acknowledged", number)


def in_background(read):
    def run():
        try:
            read()
        finally:
            traceback.print_exc()
            os._exit(1)

    threading.Thread(target=run, daemon=True).start()


def librdkafka():
    from confluent_kafka import Consumer, Producer

    login = {
        "bootstrap.servers": BOOTSTRAP,
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": CA,
        "sasl.mechanism": "SCRAM-SHA-256",
        "sasl.username": USER,
        "sasl.password": PASSWORD,
    }

    def read():
        consumer = Consumer({**login, "group.id": TOPIC, "auto.offset.reset": "earliest"})
        consumer.subscribe([TOPIC])
        while True:
            producer.poll(0)
            if (record := consumer.poll(0.5)) is None:
                continue
            if record.error():
                print(record.error(), file=sys.stderr)
            else:
                report(b"read", record.value())

    producer = Producer({**login, "on_delivery": lambda error, record: answered(record.value(), error)})
    in_background(read)
    for line in sys.stdin.buffer:
        producer.produce(TOPIC, line.strip())


def kafka_python():
    from kafka import KafkaConsumer, KafkaProducer

    def read():
        for record in KafkaConsumer(TOPIC, group_id=TOPIC, auto_offset_reset="earliest", **LOGIN):
            report(b"read", record.value)

    # If a broker is killed between the connect and the TLS handshake, release 2.0 repeats one exception forever.
    def end_at_exception(entry):
        if entry.exc_info:
            traceback.print_exception(*entry.exc_info)
            os._exit(1)

    logging.getLogger("kafka.producer.sender").addFilter(end_at_exception)
    in_background(read)
    producer = KafkaProducer(acks="all", retries=100, **LOGIN)
    for number in map(bytes.strip, sys.stdin.buffer):
        answer = producer.send(TOPIC, number)
        answer.add_callback(lambda _, number=number: answered(number, None))
        answer.add_errback(answered, number)


async def aiokafka():
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

    async def read():
        async with AIOKafkaConsumer(TOPIC, group_id=TOPIC, auto_offset_reset="earliest", **LOGIN) as consumer:
            async for record in consumer:
                report(b"read", record.value)

    in_background(lambda: asyncio.run(read()))
    async with AIOKafkaProducer(enable_idempotence=True, **LOGIN) as producer:
        while number := (await asyncio.to_thread(sys.stdin.buffer.readline)).strip():
            answer = await producer.send(TOPIC, number)
            answer.add_done_callback(lambda done, number=number: answered(number, done.exception()))


{"librdkafka": librdkafka, "kafka-python": kafka_python, "aiokafka": lambda: asyncio.run(aiokafka())}[CLIENT]()
