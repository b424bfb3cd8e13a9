"""What the tests of the image share."""

import signal
import unittest
from collections.abc import Sequence
from pathlib import Path

from containers import Container, Host
from support import new_certificate, run

READY = "Transitioning from RECOVERY to RUNNING"


def new_key_store(name: str) -> Path:
    """A directory with ca.crt, kafka.p12 and the file password."""
    secrets = new_certificate(f"DNS:{name}")
    (secrets / "password").write_text("hunter2\n")
    pair = ["-in", secrets / "tls.crt", "-inkey", secrets / "tls.key"]
    run("openssl", "pkcs12", "-export", *pair, "-passout", "pass:hunter2", "-out", secrets / "kafka.p12")
    (secrets / "kafka.p12").chmod(0o644)
    return secrets


class ImageCase(unittest.TestCase):
    def start(
        self,
        variables: dict[str, str],
        mounts: dict[str, Path] | None = None,
        command: Sequence[str] = (),
        name: str = "kafka",
        writable: bool = False,
    ) -> Container:
        host = Host(name)
        self.addCleanup(host.remove)
        container = Container(host, variables, mounts or {}, command, writable=writable)
        self.addCleanup(container.stop, signal.SIGKILL)
        return container

    def assert_serves(self, topic: str, *settings: str, address: str = "kafka:9092") -> None:
        kcat = ["kcat", "-m", "60", "-b", address, "-t", topic, *(f"-X{setting}" for setting in settings)]
        record = "compressible " * 50 + "\n"
        run(*kcat, "-P", stdin=record)
        self.assertEqual(run(*kcat, "-C", "-c", "1"), record)
