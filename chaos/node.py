"""A Millrace process on a simulated disk, started as a user starts it."""

import os
import socket
import subprocess
from collections.abc import Sequence
from pathlib import Path

import network
import store
from mount import Mount

LAUNCHER = Path(__file__).resolve().parent.parent / "millrace"
PORT = 9092


class Node:
    def __init__(self, node_id: int, all_ids: Sequence[int], output: Path, seed: int, settings: Sequence[str]) -> None:
        host = network.address(node_id)
        self.id = node_id
        self.address = f"{host}:{PORT}"
        self._log = output / f"node-{node_id}.log"
        self._config = output / f"node-{node_id}.properties"
        data = output / f"node-{node_id}"
        data.mkdir()
        self.disk = Mount(data, seed + node_id)
        lines = [
            f"node.id={node_id}",
            f"listeners=PLAINTEXT://{self.address},CONTROLLER://{host}:9093",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=" + ",".join(f"{i}@{network.address(i)}:9093" for i in all_ids),
            f"log.dirs={data}",
            "log.segment.bytes=1048576",
            "offsets.topic.num.partitions=3",
            *settings,
        ]
        self._config.write_text("\n".join(lines) + "\n")
        self.start()

    def start(self) -> None:
        with self._log.open("ab") as log:
            self.process = subprocess.Popen(
                [LAUNCHER, "node", "start", "--config", self._config],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                group=network.group_id(self.id),
                env={**os.environ, **store.ENVIRONMENT, "MILLRACE_NO_BUILD": "1"},
            )

    def is_listening(self) -> bool:
        """Raises an error if the process has ended by itself."""
        if self.process.poll() is not None:
            raise ChildProcessError(f"node {self.id} exited with {self.process.returncode}; see {self._log}")
        with socket.socket() as probe:
            return probe.connect_ex((network.address(self.id), PORT)) == 0

    def failed_tasks(self) -> list[str]:
        return [line for line in self._log.read_text(errors="replace").splitlines() if "a task failed" in line]
