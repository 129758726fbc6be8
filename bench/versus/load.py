"""What a cluster costs without faults: its start, its memory, and writes of librdkafka with acks=all to three replicas."""

import statistics
import threading
import time

from clusters import NODES, PARTITIONS, PATIENCE_SECONDS, Failed, run
from confluent_kafka import Producer
from figures import Figure

TOPIC = "load"


def measure_start(cluster):
    began = time.monotonic()
    cluster.start()
    cluster.wait_until_all_answer()
    yield Figure("start, until three brokers answer", (time.monotonic() - began) * 1e3, "ms")
    time.sleep(1)
    yield Figure("memory of an idle broker", cluster.resident_bytes() / len(NODES) / 1e6, "MB")


def measure_latency(cluster, warm_up_seconds):
    """A message every millisecond, whatever the answers do. Each is timed from produce() to its delivery report."""
    measured = 4000
    count = warm_up_seconds * 1000 + measured
    producer = Producer({"bootstrap.servers": cluster.bootstrap(), "linger.ms": 0, "socket.nagle.disable": True})
    producer.list_topics(TOPIC, timeout=PATIENCE_SECONDS)
    times = []

    def report(error, message):
        if error is None:
            times.append(message.latency() * 1e3)

    def send_all():
        began = time.monotonic()
        for index in range(count):
            time.sleep(max(0, began + index / 1000 - time.monotonic()))
            producer.produce(TOPIC, bytes(1000), partition=index % PARTITIONS, on_delivery=report)

    sender = threading.Thread(target=send_all, daemon=True)
    sender.start()
    while sender.is_alive():
        producer.poll(0.1)
    producer.flush(PATIENCE_SECONDS)
    if len(times) < count:
        raise Failed(f"only {len(times)} of {count} messages were acknowledged")
    percentiles = statistics.quantiles(times[-measured:], n=100)
    yield Figure("latency, 1,000 messages/s of 1 KB, p50", percentiles[49], "ms")
    yield Figure("latency, 1,000 messages/s of 1 KB, p99", percentiles[98], "ms")


def measure_throughput(cluster, warm_up_seconds):
    """The median of three runs of kcat, which fails unless every message is acknowledged."""
    count = 1_000_000
    lines = cluster.directory / "messages"
    lines.write_bytes((b"x" * 100 + b"\n") * count)

    def one_run():
        began, used = time.monotonic(), cluster.processor_seconds()
        run("kcat", "-P", "-b", cluster.bootstrap(), "-t", TOPIC, "-l", lines)
        return count / (time.monotonic() - began), (cluster.processor_seconds() - used) / count * 1e6

    warm = time.monotonic() + warm_up_seconds
    while time.monotonic() < warm:
        one_run()
    rates, costs = zip(*(one_run() for _ in range(3)))
    yield Figure("throughput, messages of 100 B", statistics.median(rates), "1/s")
    yield Figure("CPU of three brokers for each of these messages", statistics.median(costs), "us")
