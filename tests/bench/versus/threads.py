"""Measures how one broker's work is spread over its threads, beside another build.

The busiest thread sets a broker's ceiling, and a small machine cannot reach that ceiling. So this
measures each thread's processor time for a megabyte of records, and computes the ceiling. The two
builds take turns, so that both meet the same noise.
"""

import contextlib
import os
import random
import statistics
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from clusters import Failed, run
from confluent_kafka import Producer
from measurements import Measurement
from security import Certificate
from single import FaultlineBroker

RECORD_BYTES = 1000
SMALL_WRITES = 1000
COST_GOAL = 1.15  # the total time and the latency, as a multiple of the other build's

type Samples = dict[tuple[str, str], list[float]]  # by the name and the unit of a measurement


@dataclass(frozen=True)
class Load:
    kind: str
    listener: str = "PLAINTEXT"
    codec: str = "none"
    connections: int = 1  # each with a kcat and a partition of its own
    batch_bytes: int = 1_000_000  # before compression
    thread_goal: float | None = None  # as a multiple of the other build's time

    @property
    def name(self) -> str:
        return f"{self.kind}, {self.connections} connection{'s' * (self.connections > 1)}"

    @property
    def verbs(self) -> tuple[str, ...]:
        # A broker does not decompress what it sends.
        return ("produce", "consume") if self.codec == "none" else ("produce",)


LOADS = (
    Load("plain"),
    Load("zstd", codec="zstd", thread_goal=1 / 4),
    Load("zstd", codec="zstd", connections=4, thread_goal=1 / 4),
    Load("zstd/64KB", codec="zstd", batch_bytes=64_000),
    Load("TLS", "SSL", thread_goal=1 / 2),
    Load("TLS", "SSL", connections=4, thread_goal=1 / 2),
)


def turns(count: int, number: int) -> list[int]:
    """The order of the builds in run `number`. Each is first equally often."""
    return [(number + i) % count for i in range(count)]


def write_records(path: Path, count: int) -> None:
    """Lines like JSON, which zstd shrinks to about a fifth."""
    choices = random.Random(1)
    lines = [
        "".join(f'"field_{i}":"{choices.randrange(3000) * 89123:07x}",' for i in range(60))
        for _ in range(4000)
    ]
    with path.open("w") as file:
        file.writelines(lines[i % len(lines)][:RECORD_BYTES] + "\n" for i in range(count))


def thread_nanoseconds(pid: int) -> dict[str, int]:
    return {
        task.name: int((task / "schedstat").read_text().split()[0])
        for task in Path(f"/proc/{pid}/task").iterdir()
    }


def thread_costs(pid: int, action: Callable[[], object], megabytes: float) -> dict[str, float]:
    """Returns each thread's microseconds for a megabyte of `action`."""
    before = thread_nanoseconds(pid)
    action()
    return {
        thread: (spent - before.get(thread, 0)) / 1000 / megabytes
        for thread, spent in thread_nanoseconds(pid).items()
    }


def consume(client: list[str], count: int) -> None:
    # With its default queue kcat pauses, and the broker's idle work would count.
    queue = "-X", f"queued.min.messages={count}", "-X", "queued.max.messages.kbytes=1000000"
    read = run("kcat", "-C", *client, "-o", "beginning", "-c", count, "-f", ".", *queue)
    if len(read) != count:
        raise Failed(f"kcat has read {len(read)} of {count} records")


def small_write_microseconds(producer: Producer) -> float:
    """The time from a send of 100 bytes to its acknowledgement."""
    errors = []
    began = time.perf_counter()
    producer.produce("small", b"x" * 100, on_delivery=lambda error, _: errors.append(error))
    if producer.poll(60) != 1 or errors[0]:
        raise Failed(f"a small write has failed: {errors or 'no response'}")
    return (time.perf_counter() - began) * 1e6


def measure_latency(brokers: list[Any], certificate: Any, samples: list[Samples]) -> None:
    tls = {"security.protocol": "ssl", "ssl.ca.location": str(certificate.path)}
    for broker in brokers:
        broker.admin("topic", "create", "small", "--partitions", 1)
    for name, listener, settings in (("plain", "PLAINTEXT", {}), ("TLS", "SSL", tls)):
        producers = [
            Producer({"bootstrap.servers": broker.addresses[listener], "linger.ms": 0} | settings)
            for broker in brokers
        ]
        for number in range(SMALL_WRITES):
            for i in turns(len(brokers), number):
                latency = small_write_microseconds(producers[i])
                samples[i][f"latency of a small write, {name}", "us"].append(latency)


def side_by_side(action: Callable[[list[str]], object], clients: list[list[str]]) -> None:
    with ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(action, clients))


def one_run(
    broker: Any, load: Load, topic: str, lines: Path, certificate: Any, samples: Samples
) -> None:
    """Each connection moves all of `lines`."""
    count = lines.stat().st_size // (RECORD_BYTES + 1)
    tls = certificate.kcat_options if load.listener == "SSL" else ()
    clients = [
        ["-b", broker.addresses[load.listener], "-t", topic, "-p", str(partition), *tls]
        for partition in range(load.connections)
    ]
    batches = "-z", load.codec, "-X", "linger.ms=100", "-X", f"batch.size={load.batch_bytes}"
    actions: dict[str, Callable[[list[str]], object]] = {
        "produce": lambda client: run("kcat", "-P", *client, *batches, "-l", lines),
        "consume": partial(consume, count=count),
    }
    broker.admin("topic", "create", topic, "--partitions", load.connections)
    for verb in load.verbs:
        megabytes = load.connections * count * RECORD_BYTES / 1e6
        costs = thread_costs(broker.pid, partial(side_by_side, actions[verb], clients), megabytes)
        name = f"{verb}, {load.name}"
        samples[f"{name}: reactor", "us/MB"].append(costs[str(broker.pid)])
        samples[f"{name}: busiest thread", "us/MB"].append(max(costs.values()))
        samples[f"{name}: all threads", "us/MB"].append(sum(costs.values()))
        samples[f"{name}: ceiling, computed", "MB/s"].append(1e6 / max(costs.values()))
    broker.admin("topic", "delete", topic)


def goal_of(name: str) -> float | None:
    if name.endswith("all threads") or name.startswith("latency"):
        return COST_GOAL
    for load in LOADS:
        for verb in load.verbs:
            if name in (f"{verb}, {load.name}: {what}" for what in ("reactor", "busiest thread")):
                return load.thread_goal
    return None


def compare(options: Any) -> tuple[list[Measurement], list[str]]:
    """Returns measurements and notes."""
    programs = [options.program, *([options.against] if options.against else [])]
    samples: list[Samples] = [defaultdict(list) for _ in programs]
    with contextlib.ExitStack() as stack:
        home = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=options.dir)))
        certificate, lines = Certificate(home), home / "records"
        brokers = [
            stack.enter_context(
                contextlib.closing(
                    FaultlineBroker(program, home / str(i), ["SSL"], certificate.settings)
                )
            )
            for i, program in enumerate(programs)
        ]
        for position, load in enumerate(LOADS):
            print(f"{load.name} ...", file=sys.stderr)
            write_records(lines, options.records // load.connections)
            for number in range(options.runs):
                for i in turns(len(brokers), number):
                    topic = f"load-{position}-{number}"
                    one_run(brokers[i], load, topic, lines, certificate, samples[i])
        measure_latency(brokers, certificate, samples)

    measurements = []
    for (name, unit), values in samples[0].items():
        other = statistics.median(samples[1][name, unit]) if options.against else None
        goal = goal_of(name)
        at_most = other * goal if other and goal else None
        measurements.append(Measurement(name, statistics.median(values), unit, at_most, other))
    processors = len(os.sched_getaffinity(0))
    notes = [
        f"One broker, synced; the median of {options.runs} runs.",
        "Each connection has its own kcat and partition. One thread at a time does its TLS.",
        "A batch has up to 1 MB before compression, or 64 KB where the name says so.",
        f"Further threads are limited by the processors, of which there are {processors}.",
        f"A run has {options.records:,} records of 1 KB, which are counted before compression.",
        "A ceiling is computed from the busiest thread's time, and was not reached.",
    ]
    return measurements, notes
