"""Measures what a cluster costs without faults: its start, its memory, and writes of librdkafka
with acks=all to three replicas.

The start lasts from empty directories until all three brokers respond, and formatting counts only
for Faultline. Latency is that of 2,000 messages, one at a time.
"""

import itertools
import statistics
import time

from clusters import NODES, PARTITIONS, TIMEOUT_SECONDS, Failed, run
from confluent_kafka import Producer
from measurements import Measurement

TOPIC = "load"


def repeat_for(seconds, work):
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        work()


def measure_start(cluster):
    began = time.monotonic()
    cluster.start()
    cluster.wait_until_all_respond()
    yield Measurement("start, until three brokers respond", (time.monotonic() - began) * 1e3, "ms")
    time.sleep(1)
    yield Measurement("memory of an idle broker", cluster.resident_bytes() / len(NODES) / 1e6, "MB")


def measure_latency(cluster, warm_up_seconds):
    """One message at a time. At a fixed rate, a system that cannot keep up would show the length of
    its queue instead."""
    producer = Producer(
        {"bootstrap.servers": cluster.bootstrap(), "linger.ms": 0, "socket.nagle.disable": True}
    )
    producer.list_topics(TOPIC, timeout=TIMEOUT_SECONDS)
    partitions = itertools.cycle(range(PARTITIONS))

    def one_message():
        errors = []
        began = time.monotonic()
        producer.produce(
            TOPIC,
            bytes(1000),
            partition=next(partitions),
            on_delivery=lambda error, _: errors.append(error),
        )
        producer.poll(TIMEOUT_SECONDS)
        if errors != [None]:
            raise Failed(f"a message was not acknowledged: {errors or 'no response'}")
        return (time.monotonic() - began) * 1e3

    repeat_for(warm_up_seconds, one_message)
    percentiles = statistics.quantiles([one_message() for _ in range(2000)], n=100)
    yield Measurement("latency of one message of 1 KB at a time, p50", percentiles[49], "ms")
    yield Measurement("latency of one message of 1 KB at a time, p99", percentiles[98], "ms")


def measure_throughput(cluster, warm_up_seconds):
    """The median of three runs of kcat, which fails unless every message is acknowledged."""
    count = 1_000_000
    lines = cluster.directory / "messages"
    lines.write_bytes((b"x" * 100 + b"\n") * count)

    def one_run():
        began, used = time.monotonic(), cluster.processor_seconds()
        run("kcat", "-P", "-b", cluster.bootstrap(), "-t", TOPIC, "-l", lines)
        return count / (time.monotonic() - began), (
            cluster.processor_seconds() - used
        ) / count * 1e6

    repeat_for(warm_up_seconds, one_run)
    rates, costs = zip(*(one_run() for _ in range(3)))
    yield Measurement("throughput, messages of 100 B", statistics.median(rates), "1/s")
    yield Measurement(
        "CPU of three brokers for each of these messages", statistics.median(costs), "us"
    )
