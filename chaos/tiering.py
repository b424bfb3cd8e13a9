"""Settings that keep nearly all records in an object store, and a check that they got there."""

from pathlib import Path

from confluent_kafka import libversion

TOPIC_CONFIGS = {
    "remote.storage.enable": "true",
    "segment.bytes": "393216",  # just enough for the largest record
    "segment.ms": "1000",
    "local.retention.ms": "1",
}

# A batch that exceeds a segment is refused. librdkafka then starts a new epoch, so its retries are stored twice.
PRODUCER_SETTINGS = {"batch.size": "32768"}
if libversion()[1] < 0x02030000:
    # Before 2.3, librdkafka stops for good if a retry after a disconnect is refused, and the batch behind it is then
    # out of order (its pull request 4438). Small batches make that more likely.
    PRODUCER_SETTINGS["max.in.flight"] = "1"

NODE_SETTINGS = [
    "remote.storage.max.lag.ms=1000",
    "remote.storage.backup.interval.ms=1000",
    "remote.log.manager.task.interval.ms=200",
    "log.retention.check.interval.ms=500",
]


def directory_store(output: Path) -> str:
    """The setting for a store that no fault affects."""
    return f"remote.storage.url={(output / 'store').as_uri()}"


def segments_in_directory(output: Path) -> int:
    return len(list(output.glob("store/topics/*/*/*.log")))


def report(segments: int) -> bool:
    print(f"{'ok' if segments else 'FAILED':8}the object store has segments: {segments}")
    return segments > 0
