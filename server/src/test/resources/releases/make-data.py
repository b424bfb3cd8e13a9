#!/usr/bin/python3
"""Writes the data directories that ReleaseDataTest opens. Needs python3-confluent-kafka.

make-data.py BUILT_CHECKOUT NODES kill|stop FIRST_PORT OUTPUT.zip
"""

import contextlib
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

checkout, count, ending, first_port, output = sys.argv[1:]
ids, port = range(1, int(count) + 1), int(first_port)


def start(root: Path, i: int) -> subprocess.Popen[bytes]:
    voters = ",".join(f"{v}@localhost:{port + 5 + v}" for v in ids)
    config = root / f"{i}.properties"
    config.write_text(
        f"node.id={i}\nlog.dirs={root}/data/node-{i}\ncontroller.quorum.voters={voters}\noffsets.topic.num.partitions=1\n"
        f"listeners=PLAINTEXT://localhost:{port + i},CONTROLLER://localhost:{port + 5 + i}\n"
    )
    with open(root / f"{i}.log", "w") as log:
        return subprocess.Popen(
            [f"{checkout}/millrace", "node", "start", "--config", config],
            stdout=log,
            stderr=log,
        )


def fill() -> None:
    client = {"bootstrap.servers": f"localhost:{port + 1}"}
    admin = AdminClient(client)
    for topic in (
        NewTopic("orders", 2, len(ids), config={"retention.ms": "-1"}),
        NewTopic("gone", 1, 1),
    ):
        admin.create_topics([topic])[topic.topic].result()
    admin.delete_topics(["gone"])["gone"].result()
    producer = Producer({**client, "enable.idempotence": True})
    for i in range(10):
        producer.produce("orders", str(i), partition=0)
    assert producer.flush(60) == 0
    consumer = Consumer({**client, "group.id": "billing"})
    for _ in range(100):
        with contextlib.suppress(KafkaException):  # until the coordinator is ready
            consumer.commit(
                offsets=[TopicPartition("orders", 0, 7)], asynchronous=False
            )
            return
        time.sleep(0.2)
    sys.exit("cannot commit an offset")


with tempfile.TemporaryDirectory() as temporary:
    root = Path(temporary)
    nodes = [start(root, i) for i in ids]
    try:
        deadline = time.monotonic() + 120
        while not all("node ready" in (root / f"{i}.log").read_text() for i in ids):
            assert time.monotonic() < deadline, (root / "1.log").read_text()
            time.sleep(0.2)
        fill()
    finally:
        for node in nodes:
            node.kill() if ending == "kill" else node.terminate()
        for node in nodes:
            node.wait()
    for file in [*root.rglob("node.state"), *root.rglob("in_use.lock")]:
        file.unlink()  # they name this machine
    shutil.make_archive(output.removesuffix(".zip"), "zip", root / "data")
