"""Runs a cluster under faults, and checks what its clients saw."""

import argparse
import json
import logging
import multiprocessing
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from random import Random

from confluent_kafka import KafkaException

import network
import relay
import store
import tiering
from faults import FAULTS
from node import LAUNCHER, Node
from relay import Relay
from store import Store
from waiting import wait_until
from workload import Workload

EXAMPLES = """examples:
  sudo chaos/run                       every fault once
  sudo chaos/run power --rounds 5      each kind of power cut five times
  sudo chaos/run kill-all --nodes 5 --seed 7
  sudo MILLRACE_WEED=/opt/seaweedfs/weed chaos/run --relay store power
"""


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "chaos/run", description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    names = f"{', '.join(FAULTS)}, and with --relay {', '.join(relay.FAULTS)}"
    parser.add_argument("faults", nargs="*", metavar="FAULT", help="one of these, or its start: " + names)
    parser.add_argument("--rounds", type=int, default=1, help="how often each fault happens (default: 1)")
    parser.add_argument("--nodes", type=int, choices=[3, 5], default=3, help="the size of the cluster (default: 3)")
    parser.add_argument("--seed", type=int, default=Random().randrange(10**6), help="chooses order, victims and times")
    parser.add_argument("--config", action="append", default=[], metavar="KEY=VALUE", help="a topic config")
    parser.add_argument("--tiered", action="store_true", help="move tiny segments to an object store all the time")
    parser.add_argument("--relay", action="store_true", help="replicate between three racks through a faulty store")
    arguments = parser.parse_args()
    known = [*FAULTS, *relay.FAULTS] if arguments.relay else list(FAULTS)
    for start in arguments.faults:
        if not any(name.startswith(start) for name in known):
            parser.error(f"unknown fault '{start}'. Choose from: {names}")
    arguments.faults = [name for name in known if name.startswith(tuple(arguments.faults) or "")]
    if arguments.relay and not all(map(shutil.which, ["curl", os.environ.get("MILLRACE_WEED", "")])):
        parser.error("--relay needs curl, and the path of SeaweedFS's program weed in MILLRACE_WEED")
    if not all("=" in config for config in arguments.config):
        parser.error("--config needs KEY=VALUE, such as segment.bytes=1048576")
    if arguments.rounds < 1:
        parser.error(f"--rounds is {arguments.rounds}, but must be at least 1")
    if os.geteuid() != 0 or not all(map(shutil.which, ["ip", "nft", "unshare"])) or not os.path.exists("/dev/fuse"):
        parser.error("this needs root, /dev/fuse, and the programs ip, nft and unshare. See chaos/README.md")
    return arguments


def enter_namespaces() -> None:
    """Restarts this program in new namespaces, so that its processes, mounts and firewall rules end with it."""
    if os.environ.get("CHAOS_ISOLATED") and os.getpid() == 1:
        return
    subprocess.run([LAUNCHER, "--version"], check=True, stdout=subprocess.DEVNULL)  # builds, which needs the network
    os.environ["CHAOS_ISOLATED"] = "1"
    os.execvp("unshare", ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", *sys.orig_argv])


def await_recovery(nodes: list[Node], workload: Workload) -> None:
    first_number = workload.history.sent + 100

    def has_recovered() -> bool:
        return all(node.is_listening() for node in nodes) and workload.has_recovered(first_number)

    wait_until("all partitions can be written and read, and have all replicas in sync", has_recovered)


def inject(faults: list[str], nodes: list[Node], workload: Workload, relaying: Relay | None, random: Random) -> None:
    await_recovery(nodes, workload)
    print(f"{'FAULT':20}{'RECOVERY':>10}{'ACKNOWLEDGED':>14}", flush=True)
    for name in random.sample(faults, len(faults)):
        if relaying:
            relaying.await_downloads()
        time.sleep(random.uniform(1, 3))
        leaders = workload.leaders()
        victims = sorted(random.sample(nodes, len(nodes)), key=lambda node: node.id not in leaders)
        print(f"{name:20}", end="", flush=True)
        if relaying and name in relay.FAULTS:
            relay.FAULTS[name](relaying, victims, random)
        else:
            FAULTS[name](victims, random)
        ended = time.monotonic()
        await_recovery(nodes, workload)
        print(f"{time.monotonic() - ended:8.1f} s{len(workload.history.acknowledged):14}", flush=True)
    if relaying:
        relaying.await_downloads()


def report(nodes: list[Node], workload: Workload, relaying: Relay | None) -> bool:
    """Prints the verdicts, and returns whether all are good."""
    violations = {rule: list(map(str, records)) for rule, records in workload.history.violations().items()}
    violations["no task of a node fails"] = [line for node in nodes for line in node.failed_tasks()]
    if relaying:
        violations |= relaying.violations()
    print()
    for rule, cases in violations.items():
        print(f"FAILED  {rule}: {len(cases)}, such as {cases[0]}" if cases else f"ok      {rule}")
    has_relayed = relaying is None or relaying.report()
    return has_relayed and not any(violations.values())


def node_settings(arguments: argparse.Namespace, output: Path, node_id: int) -> list[str]:
    settings = tiering.NODE_SETTINGS if arguments.tiered else []
    if arguments.relay:
        return [*settings, *store.NODE_SETTINGS, *relay.node_settings(node_id)]
    return [*settings, tiering.directory_store(output)] if arguments.tiered else []


def topic_configs(arguments: argparse.Namespace) -> dict[str, str]:
    return {
        **(tiering.TOPIC_CONFIGS if arguments.tiered else {}),
        **(relay.TOPIC_CONFIGS if arguments.relay else {}),
        **dict(config.split("=", 1) for config in arguments.config),
    }


def run(arguments: argparse.Namespace, output: Path) -> bool:
    ids = range(1, arguments.nodes + 1)
    network.set_up(ids)
    s3 = Store(arguments.seed) if arguments.relay else None
    if s3:
        s3.start(os.environ["MILLRACE_WEED"], output)
    nodes = [Node(node_id, ids, output, arguments.seed, node_settings(arguments, output, node_id)) for node_id in ids]
    wait_until("all nodes listen", lambda: all(node.is_listening() for node in nodes))
    workload = Workload(",".join(node.address for node in nodes))
    relaying = Relay(s3, workload) if s3 else None
    wait_until("the topic is created", lambda: workload.try_create_topic(topic_configs(arguments)))
    recovered = False
    workload.start(tiering.PRODUCER_SETTINGS if arguments.tiered else {})
    try:
        inject(arguments.faults * arguments.rounds, nodes, workload, relaying, Random(arguments.seed))
        recovered = True
    except (TimeoutError, ChildProcessError, KafkaException) as failure:
        print(f"\nFAILED  {failure}")
    finally:
        workload.stop()
    workload.read_everything()
    (output / "history.json").write_text(json.dumps(vars(workload.history)))
    is_good = report(nodes, workload, relaying) and recovered
    if arguments.tiered:
        is_good &= tiering.report(s3.uploaded_segments if s3 else tiering.segments_in_directory(output))
    return is_good


def main() -> int:
    arguments = parse_arguments()
    try:
        enter_namespaces()
        output = Path(tempfile.mkdtemp(prefix="millrace-chaos-"))
        logging.basicConfig(filename=output / "clients.log", format="%(asctime)s %(message)s")
        print(f"Seed {arguments.seed}. Logs and history: {output}\n", flush=True)
        return 0 if run(arguments, output) else 1
    except (OSError, KafkaException, subprocess.CalledProcessError) as failure:
        print(f"error: {failure}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130
    finally:
        for mount in multiprocessing.active_children():
            mount.kill()  # FUSE would take the usual signal for an unmount


if __name__ == "__main__":
    sys.exit(main())
