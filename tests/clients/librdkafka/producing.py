"""Uses the producer without transactions."""

import itertools
import math
import time

from calls import OTHER, Client
from confluent_kafka import KafkaError, Message, Producer
from reading import LOG, value
from settings import INT_MAX, PARTITIONS, Draw, Settings, batching, connection

PURGED = ["_PURGE_QUEUE", "_PURGE_INFLIGHT"]
LOOK_UP_MS = 1000
PAUSE_MS = 600
# The library looks for expired records once a second, and only poll() and flush() report them.
REPORTS_MS = 1000 + LOOK_UP_MS + PAUSE_MS


class Sender:
    """A producer, and the delivery reports that are still to come."""

    def __init__(self, client: Client, may_purge: bool, timeout_ms: int | None) -> None:
        self.client = client
        self.producer = Producer(client.config)
        self.pending = 0
        self.reports: list[tuple[KafkaError | None, Message]] = []
        self._declares = [OTHER, *(PURGED if may_purge else [])]
        self._timeout_ms = timeout_ms

    def send(self, topic: str, partition: int, data: bytes, key: str | None = None) -> bool:
        def report(error: KafkaError | None, record: Message) -> None:
            self.pending -= 1
            self.reports.append((error, record))
            delivery.end(error)

        # A transaction that has failed forbids more records.
        in_transaction = ["_STATE"] if "transactional.id" in self.client.config else []
        with self.client.call("produce", 0, ["BufferError", OTHER, *in_transaction]) as call:
            self.producer.produce(topic, data, key, partition, on_delivery=report)
        if call.failure is not None:
            return False
        self.pending += 1
        delivery = self.client.call("on_delivery", self._timeout_ms, self._declares, progress=True)
        return True

    def poll(self, timeout_ms: int) -> None:
        with self.client.call("Producer.poll", timeout_ms, [OTHER]):
            self.producer.poll(timeout_ms / 1000)

    def flush(self, timeout_ms: int) -> None:
        with self.client.call("flush", timeout_ms, [OTHER]):
            if self.producer.flush(timeout_ms / 1000) == 0:
                self.client.expect(
                    self.pending == 0, "flush waits for all", f"{self.pending} are left"
                )

    def purge(self, in_flight: bool) -> None:
        with self.client.call("purge"):
            self.producer.purge(in_flight=in_flight)

    def close(self) -> None:
        with self.client.call("Producer.close", None, [OTHER], progress=True) as call:
            call.has_progressed = False
            self.producer.close()
        self.client.closed()


def delivering(draw: Draw) -> Settings:
    timeout_ms = 0 if draw.chance(0.15) else draw.within(draw.choice((100, 1000)), 30_000)
    settings = batching(draw) | {
        "enable.idempotence": draw.chance(0.7),
        "message.timeout.ms": timeout_ms,
        "linger.ms": draw.within(0, min(1000, timeout_ms // 4)),
    }
    if not settings["enable.idempotence"]:
        settings["acks"] = draw.choice((-1, -1, 0, 1))
        settings |= draw.some({"queue.buffering.backpressure.threshold": draw.within(1, 1_000_000)})
    return settings | draw.some(
        {
            "partitioner": draw.choice(("random", "consistent", "murmur2_random", "fnv1a")),
            "queue.buffering.max.messages": draw.within(1, INT_MAX),
            "retries": draw.within(1, INT_MAX),
        }
    )


def produce(draw: Draw) -> None:
    settings = connection(draw, may_be_hasty=True) | delivering(draw)
    client = Client(draw, settings)
    timeout_ms = settings["message.timeout.ms"]
    may_purge = draw.chance(0.3)
    sender = Sender(client, may_purge, timeout_ms + REPORTS_MS if timeout_ms else None)
    writer = f"{draw.name} {time.time_ns()}"
    kind = "idempotent" if settings["enable.idempotence"] else "plain"
    numbers = itertools.count()
    while client.lives():
        for _ in range(draw.within(1, 6)):
            data = value(writer, next(numbers), kind, draw.within(0, 600))
            key = draw.choice((None, "", "a", "b"))
            sender.send("out", draw.randrange(-1, PARTITIONS), data, key)
        match draw.choices(("poll", "flush", "look up", "purge"), (20, 4, 1, may_purge))[0]:
            case "poll":
                sender.poll(draw.within(0, 500))
            case "flush":
                sender.flush(draw.timeout_ms())
            case "look up":
                with client.call("list_topics", LOOK_UP_MS, [OTHER]):
                    sender.producer.list_topics(draw.choice((None, "out")), LOOK_UP_MS / 1000)
            case "purge":
                sender.purge(in_flight=draw.chance(0.5))
        draw.sleep(PAUSE_MS)
        sender.poll(0)
        for error, record in sender.reports:
            if error is None and settings.get("acks", -1) == -1:
                LOG.acknowledged(client, record)
        sender.reports.clear()
    if may_purge:
        sender.purge(in_flight=True)
    sender.close()


def feed(draw: Draw, topics: list[str]) -> None:
    """Gives each partition a record now and then, so that a consumer can show that it works."""
    settings = connection(draw) | {"message.timeout.ms": 10_000}
    sender = Sender(Client(draw, settings, lifetime=math.inf), False, None)
    for topic, partition in itertools.cycle(itertools.product(topics, range(PARTITIONS))):
        sender.send(topic, partition, b"input")
        draw.sleep(PAUSE_MS)
        sender.poll(0)
        sender.reports.clear()
