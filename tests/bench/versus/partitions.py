"""Measures the cost of idle partitions on three Faultline brokers: creating them, keeping them, and
writing to other partitions."""

import contextlib
import json
import statistics
import sys
import tempfile
import time

from clusters import NODES, TIMEOUT_SECONDS, Failed, Faultline, processor_seconds, run, wait_for
from confluent_kafka import Producer
from measurements import Measurement

# Connections and partitions share the descriptors of a process, of which a machine may grant only
# some 20,000.
SETTINGS = ("max.connections=1000", "max.connections.per.ip=1000")
IDLE_TOPICS = (2000, 5000, 3000)  # partitions of each, with a replica on every broker
REQUEST_TIMEOUT_SECONDS = 30  # the default of Kafka's clients
IDLE_SECONDS = 30  # leaders look for followers that lag twice in this time


def used_seconds(cluster):
    return [processor_seconds(pid) for pid in cluster.pids.values()]


def write_cost(cluster, producer):
    """Milliseconds of all brokers for one small write with acks=all."""
    count, errors, before = 200, [], sum(used_seconds(cluster))
    for _ in range(count):
        producer.produce("busy", b"v", on_delivery=lambda error, _: errors.append(error))
        producer.poll(TIMEOUT_SECONDS)
    if errors != [None] * count:
        raise Failed("a message was not acknowledged")
    return (sum(used_seconds(cluster)) - before) / count * 1e3


def create(cluster, topic, partitions):
    """Returns the seconds until the response, and until every partition has a leader that serves
    it."""
    began = time.monotonic()
    run(
        cluster.program,
        "topic",
        "create",
        topic,
        "--partitions",
        partitions,
        "--replication-factor",
        len(NODES),
        "-b",
        cluster.bootstrap(),
        "--timeout",
        REQUEST_TIMEOUT_SECONDS * 1000,
    )
    responded = time.monotonic() - began

    def is_served():
        described = json.loads(cluster.admin("topic", "describe", topic, "--json"))["partitions"]
        return all(len(each["isr"]) == len(NODES) and each["end"] is not None for each in described)

    wait_for(f"all partitions of {topic} to be served", is_served, interval=1)
    served = time.monotonic() - began
    time.sleep(3)  # followers need two fetches until they stop naming a partition
    return responded, served


@contextlib.contextmanager
def busy_cluster(options):
    """Yields a cluster with the topic that is written to, and its producer."""
    with (
        tempfile.TemporaryDirectory(prefix="faultline-", dir=options.dir) as directory,
        contextlib.closing(Faultline(options.program, directory, SETTINGS)) as cluster,
    ):
        cluster.start()
        create(cluster, "busy", 1)
        settings = {
            "bootstrap.servers": cluster.bootstrap(),
            "linger.ms": 0,
            "socket.nagle.disable": True,
            "log_level": 0,
        }
        yield cluster, Producer(settings)


def measure(options):
    """Returns measurements and notes. A second cluster without idle partitions is written to in
    turns: a machine's speed changes."""
    with busy_cluster(options) as plain, busy_cluster(options) as (cluster, producer):
        measurements, total = [], 0
        for partitions in IDLE_TOPICS:
            print(f"{partitions} more partitions ...", file=sys.stderr)
            responded, served = create(cluster, f"idle-{partitions}", partitions)
            total += partitions
            if partitions == max(IDLE_TOPICS):
                measurements += [
                    Measurement(
                        f"the response to a new topic of {partitions:,}",
                        responded,
                        "s",
                        REQUEST_TIMEOUT_SECONDS,
                    ),
                    Measurement(
                        "until all its partitions are served", served, "s", REQUEST_TIMEOUT_SECONDS
                    ),
                ]
            else:
                times = statistics.median(
                    write_cost(cluster, producer) / write_cost(*plain) for _ in range(25)
                )
                measurements.append(
                    Measurement(
                        f"CPU for a write beside {total:,} idle partitions", times, "times", 1.3
                    )
                )
        before = used_seconds(cluster)
        time.sleep(IDLE_SECONDS)
        percent = (
            max(after - earlier for earlier, after in zip(before, used_seconds(cluster)))
            / IDLE_SECONDS
            * 100
        )
        measurements.append(
            Measurement(
                f"the busiest broker, idle with {total:,} partitions", percent, "% of a core", 1
            )
        )
    return measurements, [
        f"Three brokers with their logs in {options.dir}. Each has a replica of every partition."
    ]
