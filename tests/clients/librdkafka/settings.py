"""Draws settings from the ranges of CONFIGURATION.md. Times are capped to fit into a run, and
intervals have a floor that keeps it cheap."""

import math
import os
import random
import time
from typing import Any

type Settings = dict[str, Any]

INT_MAX = 2**31 - 1
PARTITIONS = 3
BOOLEAN = (True, False)


class Draw(random.Random):
    """The choices of one thread."""

    def __init__(self, seed: int, slot: int) -> None:
        self.instance = os.environ.get("INSTANCE", "only")
        self.name = f"{self.instance}-{slot}"
        self._seed = seed
        super().__init__(f"{seed} {self.name}")

    def lasting(self, name: str) -> random.Random:
        """Gives the same choices to each thread, and after each restart."""
        return random.Random(f"{self._seed} {name}")

    def chance(self, probability: float) -> bool:
        return self.random() < probability

    def within(self, low: int, high: int) -> int:
        """Each order of magnitude is equally likely, and so is each end."""
        if self.chance(0.2):
            return self.choice((low, high))
        value = round(math.exp(self.uniform(math.log(low + 1), math.log(high + 1)))) - 1
        return min(max(value, low), high)

    def some(self, settings: Settings) -> Settings:
        """The others keep their defaults."""
        return {name: value for name, value in settings.items() if self.chance(0.4)}

    def sleep(self, most_ms: int) -> None:
        time.sleep(self.randint(most_ms // 10, most_ms) / 1000)

    def lifetime(self) -> float:
        """In seconds. A client that stays shows whether it recovers."""
        return math.inf if self.chance(0.2) else self.choice((0.2, 5, 20, 40)) * self.random()

    def timeout_ms(self) -> int:
        return self.within(1, 1000) if self.chance(0.25) else self.within(1000, 10_000)


def connection(draw: Draw, may_be_hasty: bool = False) -> Settings:
    least_timeout_ms = 10 if may_be_hasty and draw.chance(0.2) else 1000
    retry = draw.within(1, 2000) if draw.chance(0.5) else 100
    reconnect = draw.within(10, 2000) if draw.chance(0.5) else 100
    return {
        "socket.timeout.ms": draw.within(least_timeout_ms, 20_000),
        "socket.connection.setup.timeout.ms": draw.within(1000, 10_000),
        "api.version.request.timeout.ms": draw.within(1000, 10_000),
        "topic.metadata.refresh.interval.ms": draw.within(1000, 30_000),
        "retry.backoff.ms": retry,
        "retry.backoff.max.ms": draw.within(max(retry, 100), 3000),
        "reconnect.backoff.ms": reconnect,
        "reconnect.backoff.max.ms": draw.within(max(reconnect, 200), 5000),
    } | draw.some(
        {
            "connections.max.idle.ms": draw.within(2000, 60_000),
            "enable.metrics.push": False,
            "metadata.recovery.strategy": draw.choice(("none", "rebootstrap")),
            "metadata.recovery.rebootstrap.trigger.ms": draw.within(2000, 60_000),
            "socket.keepalive.enable": True,
            "socket.nagle.disable": False,
            "topic.metadata.propagation.max.ms": draw.within(0, 30_000),
            "topic.metadata.refresh.sparse": False,
        }
    )


def batching(draw: Draw) -> Settings:
    return draw.some(
        {
            "batch.num.messages": draw.within(1, 1_000_000),
            "batch.size": draw.within(1, INT_MAX),
            "compression.type": draw.choice(("gzip", "snappy", "lz4", "zstd")),
            "max.in.flight": draw.randint(1, 5),
            "message.max.bytes": draw.within(1000, 1_000_000),
            "request.timeout.ms": draw.within(1 if draw.chance(0.2) else 1000, 30_000),
            "sticky.partitioning.linger.ms": draw.within(0, 900_000),
        }
    )


def fetching(draw: Draw) -> Settings:
    return draw.some(
        {
            "check.crcs": True,
            "enable.partition.eof": True,
            "fetch.error.backoff.ms": draw.within(10, 2000),
            "fetch.min.bytes": draw.within(1, 100_000),
            "fetch.queue.backoff.ms": draw.within(10, 1000),
            "fetch.wait.max.ms": draw.within(100, 900),
            "max.partition.fetch.bytes": draw.within(1, 1_000_000),
            "queued.min.messages": draw.within(1, 10_000_000),
        }
    )


def membership(draw: Draw, protocol: str) -> Settings:
    """The group belongs to this instance, so each of its two members gets a partition."""
    settings: Settings = {
        "group.id": f"group-{draw.instance}",
        "group.protocol": protocol,
        "auto.offset.reset": "earliest",
        "max.poll.interval.ms": draw.within(15_000, 30_000),
    }
    if draw.lasting(draw.name).random() < 0.3:
        settings["group.instance.id"] = draw.name
    if protocol == "consumer":
        return settings | draw.some({"group.remote.assignor": draw.choice(("uniform", "range"))})
    assignors = ("range", "roundrobin", "range,roundrobin", *["cooperative-sticky"] * 3)
    return settings | {
        "partition.assignment.strategy": draw.lasting("assignor").choice(assignors),
        "session.timeout.ms": draw.within(6000, 15_000),
        "heartbeat.interval.ms": draw.within(200, 2000),
    }


def session_ms(settings: Settings) -> int:
    """With KIP-848 the broker sets it, and this is its default."""
    return int(settings.get("session.timeout.ms", 45_000))


def rejoins_ms(settings: Settings) -> int:
    """A lost member's session ends, and a rebalance waits for the slowest of the others."""
    return 2 * session_ms(settings) + 30_000
