"""Settings with which followers receive records through the object store, and faults of that store."""

import time
from collections.abc import Callable
from random import Random

from faults import kill
from node import Node
from store import Store, Trouble
from waiting import wait_until
from workload import Workload

RACKS = 3
TOPIC_CONFIGS = {"remote.relay.enable": "true"}


def node_settings(node_id: int) -> list[str]:
    # The workload is light. With this threshold, most responses go through the store, and some go directly.
    return [f"broker.rack=rack-{node_id % RACKS}", "remote.relay.min.bytes=2048"]


class Relay:
    """Causes the store's faults, and checks what the relay promises."""

    def __init__(self, store: Store, workload: Workload) -> None:
        self._store = store
        self._workload = workload
        self._shrunk_during: list[str] = []
        self._stalled_during: list[str] = []

    def await_downloads(self) -> None:
        """Without this wait, a fault could find the relay still off after the last one."""
        wanted = self._store.relay_downloads + 20
        wait_until("followers receive records through the store", lambda: self._store.relay_downloads >= wanted)

    def disturb(self, trouble: Trouble, random: Random) -> None:
        """Troubles every request, for longer than a follower may lag."""
        with self._store.troubled(trouble):
            before = self._store.disturbed[trouble]
            wait_until(f"the store gets a request to {trouble} for", lambda: self._store.disturbed[trouble] > before)
            first_number = self._workload.history.sent
            end = time.monotonic() + random.uniform(13, 16)
            has_shrunk = False
            while time.monotonic() < end:
                has_shrunk |= self._workload.lacks_replicas()
                time.sleep(0.2)
            if has_shrunk:
                self._shrunk_during.append(f"store-{trouble}")
            if not self._workload.has_carried(first_number):
                self._stalled_during.append(f"store-{trouble}")

    def kill_amid_troubles(self, nodes: list[Node], random: Random, survival: float | None = None) -> None:
        with self._store.troubled("fail", "hang", "lie", None, None, None):
            time.sleep(random.uniform(0.3, 2))
            kill(nodes, random, survival)
            wait_until("the nodes start beside a troubled store", lambda: all(node.is_listening() for node in nodes))
            time.sleep(random.uniform(3, 6))

    def violations(self) -> dict[str, list[str]]:
        return {
            "replicas stay in sync while only the store is troubled": self._shrunk_during,
            "records are written and read meanwhile": self._stalled_during,
        }

    def report(self) -> bool:
        downloads = self._store.relay_downloads
        print(f"{'ok' if downloads else 'FAILED':8}followers have downloaded objects of the relay: {downloads}")
        return downloads > 0


FAULTS: dict[str, Callable[[Relay, list[Node], Random], None]] = {
    "store-fail": lambda relay, nodes, random: relay.disturb("fail", random),
    "store-hang": lambda relay, nodes, random: relay.disturb("hang", random),
    "store-lie": lambda relay, nodes, random: relay.disturb("lie", random),
    "store-kill-leader": lambda relay, nodes, random: relay.kill_amid_troubles(nodes[:1], random),
    "store-power-all": lambda relay, nodes, random: relay.kill_amid_troubles(nodes, random, survival=0.5),
}
