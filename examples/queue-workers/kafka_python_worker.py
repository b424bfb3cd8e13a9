"""A queue worker with kafka-python. Arguments: BOOTSTRAP VIEW"""
import sys
from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError

bootstrap, view = sys.argv[1:]
producer = KafkaProducer(bootstrap_servers=bootstrap, retries=100)

# Without a group id, the consumer reads all partitions.
for job in KafkaConsumer(view, bootstrap_servers=bootstrap):
    headers = dict(job.headers)
    try:
        print("result", 100 / int(job.value))
        outcome = "accept"
    except ValueError:
        outcome = "reject"
    except Exception:
        outcome = "release"
    try:
        producer.send(view, partition=job.partition, key=headers["queue-receipt"], value=outcome.encode()).get()
        print(outcome, job.value.decode(), "attempt", int(headers["queue-delivery-count"]), flush=True)
    except KafkaError as error:
        print("the job may come again:", error, file=sys.stderr)
