#!/usr/bin/python3
"""Writes the data directories that ReleaseDataTest opens. Needs python3-confluent-kafka.

TZ=UTC make-data.py BUILT_CHECKOUT NODES kill|stop FIRST_PORT OUTPUT.zip [features]

With "features", it adds what ReleaseFeaturesTest expects. That needs 1.0.0 or later.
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

checkout, count, ending, first_port, output, *features = sys.argv[1:]
ids, port = range(1, int(count) + 1), int(first_port)


def start(root: Path, i: int) -> subprocess.Popen[bytes]:
    voters = ",".join(f"{v}@localhost:{port + 5 + v}" for v in ids)
    config = root / f"{i}.properties"
    config.write_text(
        f"node.id={i}\nlog.dirs={root}/data/node-{i}\ncontroller.quorum.voters={voters}\noffsets.topic.num.partitions=1\n"
        f"listeners=PLAINTEXT://localhost:{port + i},CONTROLLER://localhost:{port + 5 + i}\n"
    )
    if features:
        with config.open("a") as more:
            more.write(
                f"remote.storage.url=file://{root}/data/store\nremote.storage.max.lag.ms=1000\nlog.retention.check.interval.ms=500\n"
                "transaction.state.log.num.partitions=1\nshare.coordinator.state.topic.num.partitions=1\nhttp.listener=off\n"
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


def millrace(arguments: str, lines: str = "") -> None:
    command = [f"{checkout}/millrace", *arguments.split(), f"-b=localhost:{port + 1}"]
    subprocess.run(command, input=lines, text=True, check=True)


def use_features(root: Path) -> None:
    millrace(
        "topics create history --partitions 1 --config retention.ms=-1"
        " --config remote.storage.enable=true --config local.retention.ms=1"
    )
    producer = Producer(
        {"bootstrap.servers": f"localhost:{port + 1}", "transactional.id": "ledger"}
    )
    producer.init_transactions()
    for value in "first", "aborted", "second":
        producer.begin_transaction()
        producer.produce("history", value)
        assert producer.flush(60) == 0
        if value == "aborted":
            producer.abort_transaction()
        else:
            producer.commit_transaction()
    millrace("topics create latest --partitions 1 --config cleanup.policy=compact")
    millrace("produce latest -K :", "a:1\nb:2\n")
    millrace("queue create jobs --partitions 1")
    millrace("queue send jobs done")
    millrace("queue receive jobs --max-messages 1")
    millrace("queue send jobs waiting")
    millrace("users add reader")
    millrace("quotas set --user reader consumer_byte_rate=1000")
    deadline = time.monotonic() + 60
    # Three records and three markers are then only in the store.
    while {int(log.stem) for log in root.glob("data/node-1/history*/*.log")} != {6}:
        assert time.monotonic() < deadline, "the records were not uploaded"
        time.sleep(0.2)
    time.sleep(3)  # for the next backup of the configs


with tempfile.TemporaryDirectory() as temporary:
    root = Path(temporary)
    nodes = [start(root, i) for i in ids]
    try:
        deadline = time.monotonic() + 120
        while not all("node ready" in (root / f"{i}.log").read_text() for i in ids):
            assert time.monotonic() < deadline, (root / "1.log").read_text()
            time.sleep(0.2)
        fill()
        if features:
            use_features(root)
    finally:
        for node in nodes:
            node.kill() if ending == "kill" else node.terminate()
        for node in nodes:
            node.wait()
    for file in [*root.rglob("node.state"), *root.rglob("in_use.lock")]:
        file.unlink()  # they name this machine
    shutil.make_archive(output.removesuffix(".zip"), "zip", root / "data")
