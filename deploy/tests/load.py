"""Numbered records that are produced while a cluster changes, and read back afterwards."""

import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from confluent_kafka import KafkaException, Producer

from support import PATIENCE_SECONDS, run

MAX_RECORDS = 20_000


class Load:
    def __init__(self, topic: str, settings: dict[str, str]) -> None:
        self.acknowledged: list[int] = []
        self.errors: list[str] = []
        self.in_sync_counts: set[int] = set()
        self._topic, self._settings = topic, settings
        self._stopped = threading.Event()
        self._task = ThreadPoolExecutor(1).submit(self._produce)

    def stop(self) -> None:
        self._stopped.set()
        self._task.result()

    def stored(self) -> list[int]:
        settings = [f"-X{key}={value}" for key, value in self._settings.items()]
        return sorted(int(line) for line in run("kcat", "-m", "60", *settings, "-C", "-e", "-E", "-t", self._topic).split())

    def _produce(self) -> None:
        producer = Producer({**self._settings, "enable.idempotence": True, "log_level": 0})
        for number in range(MAX_RECORDS):
            if self._stopped.wait(0.03):
                break
            producer.produce(self._topic, key=str(number), value=str(number), on_delivery=self._delivered)
            producer.poll(0)
            if number % 5 == 0:
                self._count_in_sync(producer)
        assert producer.flush(PATIENCE_SECONDS) == 0

    def _count_in_sync(self, producer: Any) -> None:
        try:
            partitions = producer.list_topics(self._topic, timeout=1).topics[self._topic].partitions
        except KafkaException:
            return  # the broker that was asked is stopping
        self.in_sync_counts |= {len(partition.isrs) for partition in partitions.values()}

    def _delivered(self, error: Any, message: Any) -> None:
        if error:
            self.errors.append(str(error))
        else:
            self.acknowledged.append(int(message.value()))
