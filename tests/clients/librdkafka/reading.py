"""Reads `out` back, and checks what the producers' documents promise about the log."""

import collections
import json
import threading

from calls import OTHER, Client
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Message, TopicPartition
from settings import PARTITIONS, Draw, connection, fetching, session_ms
from topics import expect_of_log, first_ids


def value(writer: str, number: int, kind: str, padding: int = 0) -> bytes:
    """The kind says what holds for a writer's numbers in a partition: nothing if `plain`, they
    rise if `idempotent`, they count from 0 if `copy`, and nobody sees them if `aborted`."""
    return json.dumps([writer, number, kind, "." * padding]).encode()


class Log:
    """What has been read of each partition, and what the delivery reports say is there."""

    def __init__(self) -> None:
        self.next = dict.fromkeys(range(PARTITIONS), OFFSET_BEGINNING)
        self._lock = threading.Lock()
        self._read: dict[tuple[int, int], bytes] = {}
        self._unread: dict[int, dict[int, tuple[Client, bytes]]] = collections.defaultdict(dict)
        self._last: dict[tuple[int, str], int] = {}

    def acknowledged(self, producer: Client, record: Message) -> None:
        partition, offset, written = record.partition(), record.offset(), record.value()
        # A retry of the idempotent producer may be reported without an offset.
        if partition is None or offset is None or offset < 0 or written is None:
            return
        with self._lock:
            if offset in self._unread[partition]:
                self._compare(partition, offset, producer, written)
            self._unread[partition][offset] = producer, written
            self._settle(partition)

    def add(self, reader: Client, record: Message) -> None:
        partition, offset, read = record.partition(), record.offset(), record.value()
        assert partition is not None and offset is not None and read is not None
        writer, number, kind, _ = json.loads(read)
        with self._lock:
            last = self._last.get((partition, writer), -1)
            text = f"out-{partition} has {number} of {writer} at offset {offset}, after {last}"
            expect_of_log(reader, offset >= self.next[partition], "a consumer's offsets rise", text)
            expect_of_log(reader, kind != "aborted", "aborted records are not read", text)
            if kind == "idempotent":
                expect_of_log(reader, number > last, "idempotence writes once and in order", text)
            # The group of an earlier process may have begun with topics that are gone.
            if kind == "copy" and writer.endswith(first_ids()):
                expect_of_log(reader, number == last + 1, "transactions copy exactly once", text)
            self._last[partition, writer] = number
            self._read[partition, offset] = read
            self.next[partition] = offset + 1
            self._settle(partition)

    def _settle(self, partition: int) -> None:
        unread = self._unread[partition]
        for offset in [each for each in unread if each < self.next[partition]]:
            self._compare(partition, offset, *unread.pop(offset))

    def _compare(self, partition: int, offset: int, producer: Client, written: bytes) -> None:
        read = self._read.get((partition, offset))
        expect_of_log(
            producer,
            read == written,
            "an acknowledged record is at its offset",
            f"out-{partition} has {read!r:.80} at offset {offset}, expected {written!r:.80}",
        )


LOG = Log()


def poll(client: Client, consumer: Consumer, draw: Draw, is_member: bool) -> list[Message]:
    """Returns the records. No callback of these workloads blocks, so the timeout holds. Only
    a member is sure to get records, because the settings of a producer may let none through."""
    timeout_ms = draw.within(0, 2000)
    # A batch does not say which of its records came before a rebalance callback.
    function = "poll" if is_member or draw.chance(0.5) else "consume"
    events: list[Message] = []
    with client.call(function, timeout_ms, [OTHER], progress=is_member) as call:
        if function == "consume":
            events = consumer.consume(draw.within(1, 100), timeout_ms / 1000)
        elif (event := consumer.poll(timeout_ms / 1000)) is not None:
            events = [event]
        for error in (event.error() for event in events):
            if error is not None and error.code() != KafkaError._PARTITION_EOF:
                client.note(error)
                call.failure = error
        call.has_progressed = any(event.error() is None for event in events)
    return [event for event in events if event.error() is None]


def read_back(draw: Draw) -> None:
    settings = connection(draw) | fetching(draw)
    settings |= {"group.id": "readers", "enable.auto.commit": False, "auto.offset.reset": "error"}
    client = Client(draw, settings)
    consumer = Consumer(client.config)
    with client.call("assign"):
        consumer.assign([TopicPartition("out", *start) for start in LOG.next.items()])
    while client.lives():
        records = poll(client, consumer, draw, is_member=False)
        for record in records:
            LOG.add(client, record)
        draw.sleep(20 if records else 500)
    close(client, consumer)


def close(client: Client, consumer: Consumer) -> None:
    """rdkafka.h: "The maximum blocking time is roughly limited to session.timeout.ms"."""
    with client.call("Consumer.close", 2 * session_ms(client.config)):
        consumer.close()
    client.closed()
