"""A queue worker with librdkafka, through confluent-kafka. Arguments: BOOTSTRAP VIEW"""
import sys, uuid
from confluent_kafka import Consumer, Producer

bootstrap, view = sys.argv[1:]
producer = Producer({"bootstrap.servers": bootstrap, "linger.ms": 0})
# Alone in its consumer group, the consumer reads all partitions.
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": f"worker-{uuid.uuid4()}", "enable.auto.commit": False})
consumer.subscribe([view])


def acknowledge(job, outcome):
    def report(error, _):
        if error:
            print("the job may come again:", error, file=sys.stderr)
        else:
            print(outcome, job.value().decode(), "attempt", int(headers["queue-delivery-count"]), flush=True)

    headers = dict(job.headers())
    producer.produce(view, partition=job.partition(), key=headers["queue-receipt"], value=outcome, on_delivery=report)
    producer.flush()


while True:
    job = consumer.poll(1)
    if job is None:
        continue
    if job.error():
        print(job.error(), file=sys.stderr)
        continue
    try:
        print("result", 100 / int(job.value()))
    except ValueError:
        acknowledge(job, "reject")
    except Exception:
        acknowledge(job, "release")
    else:
        acknowledge(job, "accept")
