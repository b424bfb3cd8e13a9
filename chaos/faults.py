"""Each function causes one fault and ends it. The first node leads a partition; the others are in a random order."""

import itertools
import signal
import time
from collections.abc import Callable, Iterable
from random import Random

import network
from node import Node


def kill(nodes: list[Node], random: Random, survival: float | None = None) -> None:
    """With `survival`, the disks lose power too, and keep that share of their unflushed pages."""
    for node in nodes:
        node.process.kill()
    for node in nodes:
        node.process.wait()
        if survival is not None:
            node.disk.lose_power(survival)
    time.sleep(random.uniform(0.5, 4))
    for node in nodes:
        node.start()


def pause(node: Node, random: Random) -> None:
    node.process.send_signal(signal.SIGSTOP)
    _outlast_a_session(random)
    node.process.send_signal(signal.SIGCONT)


def partition(links: Iterable[tuple[Node, Node]], random: Random, both_ways: bool = True) -> None:
    for caller, callee in links:
        network.cut(caller.id, callee.id)
        if both_ways:
            network.cut(callee.id, caller.id)
    _outlast_a_session(random)
    network.heal()


def _outlast_a_session(random: Random) -> None:
    time.sleep(random.uniform(9, 13))


FAULTS: dict[str, Callable[[list[Node], Random], None]] = {
    "kill-leader": lambda nodes, random: kill(nodes[:1], random),
    "kill-majority": lambda nodes, random: kill(nodes[: len(nodes) // 2 + 1], random),
    "kill-all": kill,
    "pause-leader": lambda nodes, random: pause(nodes[0], random),
    "partition-leader": lambda nodes, random: partition(itertools.product(nodes[:1], nodes[1:]), random),
    "partition-one-way": lambda nodes, random: partition(
        itertools.product(nodes[1:], nodes[:1]), random, both_ways=False
    ),
    "partition-link": lambda nodes, random: partition([(nodes[0], nodes[1])], random),
    "partition-all": lambda nodes, random: partition(itertools.combinations(nodes, 2), random),
    "power-leader": lambda nodes, random: kill(nodes[:1], random, survival=0),
    "power-all": lambda nodes, random: kill(nodes, random, survival=0),
    "power-torn": lambda nodes, random: kill(nodes, random, survival=0.5),
}
