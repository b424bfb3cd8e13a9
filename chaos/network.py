"""Drops packets between nodes, in a network namespace that nothing else uses.

All nodes share the loopback device. Each runs with its own group id, which tells the firewall who opened a connection.
"""

import subprocess
from collections.abc import Iterable


def address(node: int) -> str:
    return f"127.0.1.{node}"


def group_id(node: int) -> int:
    return 60_000 + node


def set_up(nodes: Iterable[int]) -> None:
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    _nft("add table ip chaos")
    _nft("add chain ip chaos senders { type filter hook output priority 0; }")
    # On arrival, because a drop on the way out would be reported to the sender.
    _nft("add chain ip chaos cuts { type filter hook input priority 0; }")
    for node in nodes:
        _nft(f"add rule ip chaos senders meta skgid {group_id(node)} meta mark set {node}")


def cut(caller: int, callee: int) -> None:
    """Silences the connections that one node opens to another, including those that are already open."""
    _nft(f"add rule ip chaos cuts meta mark {caller} ip daddr {address(callee)} drop")


def heal() -> None:
    _nft("flush chain ip chaos cuts")


def _nft(command: str) -> None:
    subprocess.run(["nft", command], check=True)
