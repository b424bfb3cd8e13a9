import threading
import unittest
from random import Random
from unittest.mock import patch

from store import Answer, Request, Store, falsify

STORED = Answer(200, {}, b"the stored bytes")
DOWNLOAD = Request("GET", "/millrace/chaos/relay/1/object", {}, b"")


class StoreTest(unittest.TestCase):
    def setUp(self) -> None:
        server = patch("store._call_server", return_value=STORED)
        self.server = server.start()
        self.addCleanup(server.stop)
        self.store = Store(seed=1)

    def test_only_intact_downloads_of_the_relay_count(self) -> None:
        self.store.serve(DOWNLOAD._replace(method="PUT"))
        self.store.serve(DOWNLOAD._replace(path="/millrace/chaos/topics/1/0/0.log"))
        self.store.serve(DOWNLOAD._replace(path="/millrace?list-type=2&prefix=chaos/relay/"))
        with self.store.troubled("lie"):
            self.assertNotEqual(self.store.serve(DOWNLOAD), STORED)
        with self.store.troubled("fail"):
            self.assertNotEqual(self.store.serve(DOWNLOAD), STORED)
        self.assertEqual(self.store.relay_downloads, 0)

        self.assertEqual(self.store.serve(DOWNLOAD), STORED)
        self.assertEqual(self.store.relay_downloads, 1)

    def test_hanging_request_reaches_the_server_after_the_trouble(self) -> None:
        client = threading.Thread(target=self.store.serve, args=[DOWNLOAD])
        with self.store.troubled("hang"):
            client.start()
            client.join(0.5)
            self.server.assert_not_called()
        client.join()
        self.server.assert_called_once()

    def test_lie_always_differs(self) -> None:
        for seed in range(50):
            self.assertNotEqual(falsify(bytes(4), bytes(4), Random(seed)), bytes(4))
