"""Runs a benchmark on a network with a delay between the nodes. bench/run starts this for --delay.

    unshare --map-root-user --net python3 network.py COMMAND...

Each node gets a network namespace. Clients reach it through a veth pair, without a delay. Packets for other nodes pass
through this process, which holds them back, so TCP sees the real round trip. Not every kernel has netem.

The command finds ADDRESS=PID for each node in MILLRACE_BENCH_NODES. To set the round trip, it writes the milliseconds
to the file in MILLRACE_BENCH_DELAY.
"""

import collections
import fcntl
import os
import select
import signal
import socket
import struct
import subprocess
import sys
import time

NODES = (1, 2, 3)
CLIENTS = "10.77.0.254"

# From linux/if_tun.h. With offloads, the kernel hands over up to 64 KiB at once, as it does to a network card.
TUNSETIFF, TUNSETOFFLOAD = 0x400454CA, 0x400454D0
IFF_TUN, IFF_NO_PI, IFF_VNET_HDR = 0x1, 0x1000, 0x4000
TUN_F_CSUM, TUN_F_TSO4 = 0x1, 0x2
VNET_HEADER_BYTES = 10
DESTINATION = slice(VNET_HEADER_BYTES + 16, VNET_HEADER_BYTES + 20)
MAX_PACKET_BYTES = VNET_HEADER_BYTES + 65536


def address(node: int) -> str:
    return f"10.77.0.{node}"


def ip(commands: list[str], namespace: int | None = None) -> None:
    enter = [] if namespace is None else ["nsenter", f"--target={namespace}", "--net"]
    subprocess.run([*enter, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def new_namespace() -> subprocess.Popen[bytes]:
    """A process that keeps a namespace alive until this one ends."""
    holder = subprocess.Popen(
        ["unshare", "--net", "sh", "-c", "echo; exec cat"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        start_new_session=True,  # or Ctrl-C would take the network away before the benchmark has ended
    )
    if holder.stdout is None or not holder.stdout.readline():
        raise OSError("a network namespace could not be created")
    return holder


def connect(node: int, namespace: int) -> int:
    """Returns the descriptor through which the node exchanges packets with the other nodes."""
    tunnel = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(tunnel, TUNSETIFF, struct.pack("16sH22x", b"peers", IFF_TUN | IFF_NO_PI | IFF_VNET_HDR))
    fcntl.ioctl(tunnel, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4)
    ip(
        [
            f"link set peers netns {namespace}",
            f"link add node{node} type veth peer name clients netns {namespace}",
            f"address add {CLIENTS} peer {address(node)} dev node{node}",
            f"link set node{node} up",
        ]
    )
    ip(
        [
            f"address add {address(node)} peer {CLIENTS} dev clients",
            f"address add {address(node)}/24 dev peers",
            "link set peers txqueuelen 10000 up",
            "link set clients up",
            "link set lo up",
        ],
        namespace,
    )
    return tunnel


def relay(tunnels: dict[bytes, int], control: int, until_readable: int) -> None:
    held: collections.deque[tuple[float, int, bytes]] = collections.deque()
    one_way_s = 0.0
    watched = [until_readable, control, *tunnels.values()]
    while True:
        wait = max(0.0, held[0][0] - time.monotonic()) if held else None
        readable = select.select(watched, [], [], wait)[0]
        if until_readable in readable:
            return
        if control in readable:
            readable.remove(control)
            one_way_s = int(os.read(control, 100).split()[-1]) / 2000
        now = time.monotonic()
        for source in readable:
            packet = os.read(source, MAX_PACKET_BYTES)
            target = tunnels.get(packet[DESTINATION])
            if target is not None:
                held.append((now + one_way_s, target, packet))
        while held and held[0][0] <= now:
            _, target, packet = held.popleft()
            os.write(target, packet)


def main(command: list[str]) -> int:
    ip(["link set lo up"])
    holders = [new_namespace() for _ in NODES]
    tunnels = {socket.inet_aton(address(node)): connect(node, holders[node - 1].pid) for node in NODES}
    nodes = ",".join(f"{address(node)}={holders[node - 1].pid}" for node in NODES)
    control, control_input = os.pipe()
    variables = {"MILLRACE_BENCH_NODES": nodes, "MILLRACE_BENCH_DELAY": f"/proc/{os.getpid()}/fd/{control_input}"}
    benchmark = subprocess.Popen(command, env={**os.environ, **variables})
    # The benchmark removes its nodes and their data when it gets a signal.
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, lambda *_: benchmark.terminate())
    try:
        relay(tunnels, control, os.pidfd_open(benchmark.pid))
    finally:
        benchmark.terminate()
        benchmark.wait()
    return benchmark.returncode


if __name__ == "__main__":
    try:
        if len(sys.argv) < 2 or subprocess.check_output(["ip", "-oneline", "address"]):
            sys.exit("This script needs a network namespace of its own. Use: bench/run compare --delay 30 steady")
        sys.exit(main(sys.argv[1:]))
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"--delay needs /dev/net/tun and the programs ip and nsenter, but: {error}")
