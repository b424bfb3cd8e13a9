"""An idempotent producer and a consumer of librdkafka, which record all that they see."""

import logging
import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic, PartitionMetadata

from history import History, Record
from waiting import wait_until

TOPIC = "chaos"
PARTITIONS = 3
REPLICAS = 3
RECORDS_PER_SECOND = 200


class Workload:
    def __init__(self, bootstrap: str) -> None:
        self.history = History()
        self._config = {
            "bootstrap.servers": bootstrap,
            "logger": logging.getLogger("librdkafka"),
            "reconnect.backoff.max.ms": 500,
            "topic.metadata.refresh.interval.ms": 2_000,
        }
        self._admin = AdminClient(self._config)
        self._stopping = threading.Event()

    def try_create_topic(self, configs: dict[str, str]) -> bool:
        topic = NewTopic(TOPIC, PARTITIONS, REPLICAS, config={"min.insync.replicas": "2", **configs})
        try:
            self._admin.create_topics([topic], request_timeout=5, operation_timeout=5)[TOPIC].result()
        except KafkaException as failure:
            if failure.args[0].code() == KafkaError.INVALID_CONFIG:
                raise
            return bool(failure.args[0].code() == KafkaError.TOPIC_ALREADY_EXISTS)
        return True

    def start(self, producer_settings: dict[str, str]) -> None:
        self._running = ThreadPoolExecutor(1).submit(self._run, producer_settings)

    def stop(self) -> None:
        self._stopping.set()
        wait([self._running])

    def leaders(self) -> list[int]:
        return [partition.leader for partition in self._partitions()]

    def has_recovered(self, first_number: int) -> bool:
        """Whether all replicas are in sync, and a record from this number on was written and read in each partition."""
        in_sync = [partition for partition in self._partitions() if len(partition.isrs) == REPLICAS]
        return self.has_carried(first_number) and len(in_sync) == PARTITIONS

    def has_carried(self, first_number: int) -> bool:
        """Whether a record from this number on was written and read in each partition."""
        if self._running.done():
            self._running.result()  # raises what ended it
        writable = {record.partition for record in self.history.acknowledged if record.number >= first_number}
        readable = {record.partition for record in self.history.read if record.number >= first_number}
        return len(writable) == len(readable) == PARTITIONS

    def lacks_replicas(self) -> bool:
        """Whether a replica is known to be out of sync."""
        return any(len(partition.isrs) < REPLICAS for partition in self._partitions())

    def read_everything(self) -> None:
        consumer = self._consumer()
        ended: set[int] = set()

        def reached_the_end() -> bool:
            ended.update(_consume(consumer, self.history.stored))
            return len(ended) == PARTITIONS

        wait_until("the topic is read to its end", reached_the_end)
        consumer.close()

    def _run(self, producer_settings: dict[str, str]) -> None:
        settings = {"enable.idempotence": True, "request.timeout.ms": 5_000, **producer_settings}
        producer = Producer({**self._config, **settings})
        consumer = self._consumer()
        while not self._stopping.is_set():
            number = self.history.sent
            self.history.sent += 1
            try:
                producer.produce(TOPIC, _value(number), partition=number % PARTITIONS, on_delivery=self._delivered)
            finally:
                producer.poll(0)  # only this reports the reason for a fatal error
            _consume(consumer, self.history.read)
            time.sleep(1 / RECORDS_PER_SECOND)
        producer.flush(10)
        consumer.close()

    def _delivered(self, error: KafkaError | None, message: Message) -> None:
        if error is None:
            self.history.acknowledged.append(_record(message))
        else:
            logging.getLogger("producer").warning("a record for partition %s failed: %s", message.partition(), error)

    def _partitions(self) -> list[PartitionMetadata]:
        try:
            return list(self._admin.list_topics(TOPIC, timeout=3).topics[TOPIC].partitions.values())
        except KafkaException:
            return []

    def _consumer(self) -> Consumer:
        settings = {"group.id": TOPIC, "enable.auto.commit": False, "enable.partition.eof": True, "check.crcs": True}
        consumer = Consumer({**self._config, **settings, "auto.offset.reset": "error"})
        consumer.assign([TopicPartition(TOPIC, partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)])
        return consumer


def _consume(consumer: Consumer, records: list[Record]) -> set[int]:
    """Adds what has arrived to the records, and returns the partitions whose end was reached."""
    ended = set()
    while (message := consumer.poll(0)) is not None:
        if message.error() is None:
            records.append(_record(message))
        elif message.error().code() == KafkaError._PARTITION_EOF:
            ended.add(message.partition())
        elif message.error().code() in (KafkaError._BAD_MSG, KafkaError._AUTO_OFFSET_RESET):
            raise KafkaException(message.error())  # a wrong checksum, or a log that has shrunk
    return ended


def _value(number: int) -> bytes:
    """Mostly small. Some are large, because those bypass the journal."""
    return number.to_bytes(8, "big") * (40_000 if number % 1_000 == 999 else 1 + number % 100)


def _record(message: Message) -> Record:
    value = message.value() or b""
    number = int.from_bytes(value[:8], "big")
    return Record(message.partition(), message.offset(), number if value == _value(number) else -1)
