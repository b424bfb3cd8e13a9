"""Kills a Connect worker and brokers during the commits of Iceberg's sink, and compares the table with the topic."""

import argparse
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

from pyarrow.fs import S3FileSystem
from pyiceberg.catalog.sql import SqlCatalog

from waiting import PATIENCE_SECONDS, wait_until

LAUNCHER = str(Path(__file__).resolve().parent.parent / "millrace")
NODES = (1, 2, 3)

# The sink logs these lines when it reaches a step of a commit.
STEPS = {
    "announced": "Handled event of type: DATA_WRITTEN",
    "written": "Sending event of type: DATA_WRITTEN",
    "committed": "Successfully committed to table",
}
FAULTS = [f"{victim}-{step}" for victim in ("worker", "broker") for step in STEPS]
SCHEMA = """{"type": "record", "name": "Sale", "fields": [
  {"name": "id", "type": "long"}, {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}}]}"""
ENVIRONMENT = {
    "MILLRACE_NO_BUILD": "1",
    "MILLRACE_HEAP": "512m",
    "MILLRACE_JVM_OPTS": "-XX:TieredStopAtLevel=1",
    "AWS_ACCESS_KEY_ID": "testkey",
    "AWS_SECRET_ACCESS_KEY": "testsecret",
    "AWS_REGION": "us-east-1",
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_CONFIG_FILE": os.devnull,
    "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
}


def millrace(words: str) -> str:
    return subprocess.check_output([LAUNCHER, *words.split()], stdin=subprocess.DEVNULL, text=True)


def time_of(record: int) -> datetime:
    return datetime(2020, 1, 1, tzinfo=timezone.utc) + timedelta(microseconds=record)  # noqa: UP017


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Trial:
    """Three secured nodes, a worker and a producer, which all run in the current directory."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.catalog = Path("lake/catalog.db").absolute()
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.s3: dict[str, str] = {}
        self.sent = 0
        self.ending = threading.Event()
        self.feeder = threading.Thread(target=self.feed, daemon=True)

    def spawn(self, name: str, words: str, program: str = LAUNCHER) -> None:
        with open(f"{name}.log", "ab") as log:
            command = [program, *words.split()]
            self.processes[name] = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log)

    def start(self, name: str) -> None:
        if name == "worker":
            options = f"--port {self.port + 10} --log-level INFO --set scheduled.rebalance.max.delay.ms=0"
            self.spawn(name, f"connect start --command-config worker.properties {options}")
        else:
            self.spawn(name, f"node start {name}.properties")

    def kill(self, name: str) -> None:
        self.processes[name].kill()
        self.processes[name].wait()

    def start_cluster(self) -> None:
        voters = ",".join(f"{node}@localhost:{self.port + 3 + node}" for node in NODES)
        for node in NODES:
            settings = [
                f"node.id={node}",
                f"listeners=PLAINTEXT://localhost:{self.port + node},CONTROLLER://localhost:{self.port + 3 + node}",
                f"controller.quorum.voters={voters}",
                f"schema.registry.listener=localhost:{self.port + 6 + node}",
                f"log.dirs=data-{node}",
                "http.listener=off",
                "default.replication.factor=3",
                "auto.create.topics.enable=false",
                "offsets.topic.num.partitions=3",
                "transaction.state.log.num.partitions=3",
            ]
            Path(f"node-{node}.properties").write_text("\n".join(settings))
            millrace(f"secure node-{node}.properties --at-once")
            self.start(f"node-{node}")
        wait_until("the nodes are ready", lambda: all("\nReady " in Path(f"node-{n}.log").read_text() for n in NODES))
        millrace("topics create sales --partitions 3")

    def start_worker(self) -> None:
        """The worker has only the permissions that the manual lists, and those for its topic."""
        Path("password").write_text("login-of-the-worker")
        millrace("users add connect --password-file password")
        manual = (Path(LAUNCHER).parent / "docs/connectors.md").read_text()
        for command in re.findall("acls add --user connect .*", manual):
            millrace(command)
        millrace("acls add --user connect --topic sales --operation Read --operation Write")
        settings = [
            "bootstrap.servers=" + ",".join(f"localhost:{self.port + node}" for node in NODES),
            "schema.registry.url=" + ",".join(f"https://localhost:{self.port + 6 + node}" for node in NODES),
            "security.protocol=SASL_SSL",
            "ssl.truststore.location=security/ca.pem",
            "sasl.username=connect",
            "sasl.password=login-of-the-worker",
        ]
        Path("worker.properties").write_text("\n".join(settings))
        self.start("worker")
        self.await_line("Ready for connectors")

    def start_s3(self) -> None:
        Path("weed").mkdir()
        options = "-dir=weed -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -s3 -s3.port.iceberg=0"
        for index, service in enumerate(("s3", "master", "volume", "filer")):
            options += f" -{service}.port={self.port + 12 + index} -{service}.port.grpc={self.port + 16 + index}"
        self.spawn("weed", f"server {options} -master.volumeSizeLimitMB=256 -volume.max=100", program="weed")
        self.s3 = {
            "s3.endpoint": f"http://127.0.0.1:{self.port + 12}",
            "s3.path-style-access": "true",
            "s3.access-key-id": "testkey",
            "s3.secret-access-key": "testsecret",
            "client.region": "us-east-1",
        }

    def create_bucket(self) -> None:
        wait_until("SeaweedFS listens", lambda: is_listening(self.port + 12))
        S3FileSystem(
            endpoint_override=self.s3["s3.endpoint"],
            region="us-east-1",
            access_key="testkey",
            secret_key="testsecret",
            allow_bucket_creation=True,
        ).create_dir("lake")

    def start_sink(self) -> None:
        Path("sale.avsc").write_text(SCHEMA)
        millrace("schemas register sales-value sale.avsc --command-config worker.properties")
        self.spawn("producer", "produce sales --encode --command-config worker.properties")
        self.feeder.start()
        target = "lake"
        if self.s3:
            self.create_bucket()
            self.catalog.parent.mkdir()
            target = f"s3://lake/tables --catalog jdbc:sqlite:{self.catalog}"
            target += "".join(f" --set iceberg.catalog.{key}={value}" for key, value in self.s3.items())
        millrace(
            f"connectors create lake --to-iceberg {target} --topic sales --table shop.sales --avro --wait-s 0"
            " --set iceberg.control.commit.interval-ms=5000 --set iceberg.control.commit.timeout-ms=10000"
        )

    def feed(self) -> None:
        lines = self.processes["producer"].stdin
        assert lines
        with lines:
            while not self.ending.wait(0.25):
                for record in range(self.sent, self.sent + 50):
                    at = time_of(record).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
                    lines.write(json.dumps({"id": record, "at": at}).encode() + b"\n")
                lines.flush()
                self.sent += 50

    def await_line(self, text: str) -> None:
        """Returns within milliseconds of the next line in the worker's log that has the text."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        with open("worker.log", errors="replace") as log:
            log.seek(0, os.SEEK_END)
            recent = ""
            while text not in (recent := recent[-len(text) :] + log.read()):
                if time.monotonic() > deadline:
                    raise TimeoutError(f"the worker has not logged '{text}'")
                time.sleep(0.001)

    def control_leader(self) -> str:
        topic = re.findall(
            r"millrace-connect-iceberg-[\w-]+", millrace("topics list --command-config worker.properties")
        )
        described = millrace(f"topics describe {topic[0]} --json --command-config worker.properties")
        return f"node-{json.loads(described)['partitions'][0]['leader']}"

    def cause(self, fault: str) -> None:
        victim, step = fault.split("-")
        name = self.control_leader() if victim == "broker" else victim
        self.await_line(STEPS[step])
        self.kill(name)
        last = re.findall(r"\w+ event of type: \w+|Successfully committed to table", Path("worker.log").read_text())[-1]
        print(f"{fault}: killed {name} after '{last}'", flush=True)
        log = Path(f"{name}.log")
        starts = log.read_text().count("Ready for ")
        self.start(name)
        wait_until(f"{name} is ready", lambda: log.read_text().count("Ready for ") > starts)

    def rows(self) -> Any:
        catalog = SqlCatalog("iceberg", uri=f"sqlite:///{self.catalog}", **self.s3)
        return catalog.load_table("shop.sales").scan().to_arrow().to_pylist()

    def check(self) -> bool:
        self.ending.set()
        self.feeder.join()
        if self.processes["producer"].wait(PATIENCE_SECONDS) != 0:
            raise ChildProcessError("the producer has failed; see producer.log")
        wait_until("the last record is in the table", lambda: any(row["id"] == self.sent - 1 for row in self.rows()))
        # Other partitions may be behind, and a repeated file would come with a later commit.
        for _ in range(2):
            self.await_line("Sending event of type: COMMIT_COMPLETE")
        rows = self.rows()
        counts = Counter(row["id"] for row in rows)
        lost = sum(record not in counts for record in range(self.sent))
        repeated = len(rows) - len(counts)
        wrong = sum(row["at"] != time_of(row["id"]) for row in rows)
        print(f"{self.sent} records, {len(rows)} rows: {lost} lost, {repeated} repeated, {wrong} with a wrong time")
        return not (lost or repeated or wrong)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("faults", nargs="*", default=FAULTS, help="default: " + " ".join(FAULTS))
    parser.add_argument("--s3", action="store_true", help="store the table in SeaweedFS; needs weed on the PATH")
    parser.add_argument("--port", type=int, default=16000, help="the first of 20 free ports")
    arguments = parser.parse_args()
    if not set(arguments.faults) <= set(FAULTS):
        parser.error("the faults are " + " ".join(FAULTS))
    millrace("--version")  # builds the project if necessary
    # The user's own settings could lead the commands to another cluster or worker.
    for name in [name for name in os.environ if name.startswith(("MILLRACE_", "AWS_"))]:
        del os.environ[name]
    os.chdir(tempfile.mkdtemp(prefix="millrace-iceberg-"))
    os.environ.update(ENVIRONMENT)
    print("Logs and data are in", os.getcwd(), flush=True)
    trial = Trial(arguments.port)
    try:
        if arguments.s3:
            trial.start_s3()
        trial.start_cluster()
        trial.start_worker()
        trial.start_sink()
        for fault in arguments.faults:
            trial.cause(fault)
        return 0 if trial.check() else 1
    finally:
        for name in trial.processes:
            trial.kill(name)


if __name__ == "__main__":
    sys.exit(main())
