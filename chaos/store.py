"""SeaweedFS behind a proxy that can refuse requests, hold them, and answer with wrong bytes."""

import contextlib
import http.client
import os
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Iterator
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from random import Random
from typing import Literal, NamedTuple

from waiting import wait_until

HOST, PROXY_PORT = "127.0.0.1", 8300
# SeaweedFS names Unix sockets in /tmp after its ports, so two runs need different ports despite their namespaces.
SERVER_PORT = Random().randrange(10_000, 30_000, 8)
BUCKET, PREFIX = "millrace", "chaos"

# Keeps the nodes from looking for credentials or a region anywhere else.
ENVIRONMENT = {
    "AWS_ACCESS_KEY_ID": "testkey",
    "AWS_SECRET_ACCESS_KEY": "testsecret",
    "AWS_REGION": "us-east-1",
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_CONFIG_FILE": os.devnull,
    "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
}
NODE_SETTINGS = [f"remote.storage.url=s3://{BUCKET}/{PREFIX}", f"remote.storage.endpoint=http://{HOST}:{PROXY_PORT}"]

Trouble = Literal["fail", "hang", "lie"]


class Request(NamedTuple):
    method: str
    path: str
    headers: dict[str, str]
    body: bytes

    def is_relayed(self) -> bool:
        return self.path.startswith(f"/{BUCKET}/{PREFIX}/") and "/relay/" in self.path


class Answer(NamedTuple):
    status: int
    headers: dict[str, str]
    body: bytes


class Store:
    """Each request has a thread of its own."""

    def __init__(self, seed: int) -> None:
        self.relay_downloads = 0  # only intact ones
        self.uploaded_segments = 0
        self.disturbed: Counter[Trouble] = Counter()
        self._random = Random(seed)
        self._troubles: tuple[Trouble | None, ...] = (None,)
        self._healed = threading.Event()
        self._last_download = b""
        self._lock = threading.Lock()

    def start(self, weed: str, output: Path) -> None:
        data = output / "store"
        data.mkdir()
        options = f"-ip={HOST} -ip.bind={HOST} -master.telemetry=false -s3 -s3.port.iceberg=0"
        options += " -master.volumeSizeLimitMB=256 -volume.max=100"
        for index, service in enumerate(("s3", "master", "volume", "filer")):
            options += f" -{service}.port={SERVER_PORT + index} -{service}.port.grpc={SERVER_PORT + 4 + index}"
        with (output / "store.log").open("wb") as log:
            command = [weed, "server", f"-dir={data}", *options.split()]
            subprocess.Popen(command, stdout=log, stderr=log, env=ENVIRONMENT)
        wait_until("SeaweedFS has a bucket", lambda: _try_put(BUCKET, b""))
        wait_until("SeaweedFS stores objects", lambda: _try_put(f"{BUCKET}/probe", bytes(100_000)))
        threading.Thread(target=_Proxy(self).serve_forever, daemon=True).start()

    @contextlib.contextmanager
    def troubled(self, *troubles: Trouble | None) -> Iterator[None]:
        """Gives each request one of these troubles. Requests that hang reach the server afterwards."""
        self._healed = threading.Event()
        self._troubles = troubles
        try:
            yield
        finally:
            self._troubles = (None,)
            self._healed.set()

    def serve(self, request: Request) -> Answer | None:
        """None closes the connection without an answer."""
        time.sleep(self._random.uniform(0.01, 0.15))  # so that other faults often strike during a request
        trouble = self._random.choice(self._troubles)
        if trouble == "fail":
            self._count(trouble)
            return self._fail(request)
        if trouble == "hang":
            self._count(trouble)
            self._healed.wait()
        answer = _call_server(request)
        if answer.status >= HTTPStatus.MULTIPLE_CHOICES:
            return answer
        is_relay_download = request.method == "GET" and request.is_relayed()
        if is_relay_download and trouble == "lie":
            self._count(trouble)
            return answer._replace(body=falsify(answer.body, self._last_download, self._random))
        with self._lock:
            self.uploaded_segments += request.method == "PUT" and request.path.endswith(".log")
            if is_relay_download:
                self.relay_downloads += 1
                self._last_download = answer.body
        return answer

    def _fail(self, request: Request) -> Answer | None:
        if self._random.random() < 0.5:
            _call_server(request)  # a request that fails may still take effect
        return self._random.choice([None, _error(503, "SlowDown"), _error(500, "InternalError")])

    def _count(self, trouble: Trouble) -> None:
        with self._lock:
            self.disturbed[trouble] += 1


def falsify(body: bytes, other_object: bytes, random: Random) -> bytes:
    """Returns other bytes than the body: with one wrong bit, too few, only zeros, or those of another object."""
    flipped = bytearray(body)
    flipped[random.randrange(len(body))] ^= 1 << random.randrange(8)
    lies = [bytes(flipped), body[: len(body) // 2], bytes(len(body)), other_object]
    return random.choice([lie for lie in lies if lie != body])


def _error(status: int, code: str) -> Answer:
    return Answer(status, {}, f"<Error><Code>{code}</Code><Message>injected</Message></Error>".encode())


def _call_server(request: Request) -> Answer:
    with contextlib.closing(http.client.HTTPConnection(HOST, SERVER_PORT, timeout=60)) as connection:
        connection.request(request.method, request.path, request.body, request.headers)
        response = connection.getresponse()
        return Answer(response.status, dict(response.getheaders()), response.read())


def _try_put(path: str, body: bytes) -> bool:
    user = f"{ENVIRONMENT['AWS_ACCESS_KEY_ID']}:{ENVIRONMENT['AWS_SECRET_ACCESS_KEY']}"
    options = f"--disable --silent --fail --noproxy * --aws-sigv4 aws:amz:us-east-1:s3 --user {user} --request PUT"
    options += f" --header x-amz-content-sha256:UNSIGNED-PAYLOAD --data-binary @- http://{HOST}:{SERVER_PORT}/{path}"
    return subprocess.run(["curl", *options.split()], input=body, stdout=subprocess.DEVNULL).returncode == 0


class _Proxy(ThreadingHTTPServer):
    request_queue_size = 200

    def __init__(self, store: Store) -> None:
        super().__init__((HOST, PROXY_PORT), _Handler)
        self.store = store


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: _Proxy

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # nodes are killed, and give up on requests
            super().handle()

    def _serve(self) -> None:
        length = int(self.headers.get("Content-Length", 0))
        request = Request(self.command, self.path, dict(self.headers), self.rfile.read(length))
        answer = self.server.store.serve(request) if len(request.body) == length else None
        if answer is None:
            self.close_connection = True
            return
        headers = {name.lower(): value for name, value in answer.headers.items()}
        headers.pop("transfer-encoding", None)
        if request.method != "HEAD":
            headers["content-length"] = str(len(answer.body))
        self.send_response_only(answer.status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        if request.method != "HEAD":
            self.wfile.write(answer.body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = _serve
