"""Measures the processor time of one broker for each message of kcat, in plain text and with TLS,
beside Apache Kafka's.

A measurement is the time of the broker's process in user and kernel mode. Kafka has five more runs
before each load to warm up. At 1 KB most of the time is the kernel's, which copies the bytes twice
and makes pages for the page cache.
"""

import contextlib
import statistics
import sys
import tempfile
from pathlib import Path

import security
from clusters import Failed, processor_seconds, run
from measurements import Measurement
from java import NoJava, fetch_jars
from single import FaultlineBroker, KafkaBroker

RUNS = 5
LOADS = {"100 B": (100, 1_000_000), "1 KB": (1000, 200_000)}  # the size of a message, and how many
# Apache Kafka's default: neither broker syncs before it acknowledges.
EQUAL_FLUSH = {"log.flush.interval.messages": 2**63 - 1}
# Our time as a share of Kafka's, at most.
GOALS = {
    ("produce", "PLAINTEXT"): 1 / 3,
    ("consume", "PLAINTEXT"): 1 / 2,
    ("produce", "SSL"): 1 / 2,
    ("consume", "SSL"): 1 / 2,
}


def one_run(broker, client, topic, lines, count):
    """Returns microseconds for each message: to produce it, and to consume it."""
    broker.admin("topic", "create", topic, "--partitions", 1, "--replication-factor", 1)
    before = processor_seconds(broker.pid)
    run("kcat", "-P", *client, "-t", topic, "-l", lines)
    produced = processor_seconds(broker.pid)
    # With its default queue kcat pauses for a second at a time, in which a broker's idle work would
    # count.
    read = run(
        "kcat",
        "-C",
        *client,
        "-t",
        topic,
        "-o",
        "beginning",
        "-c",
        count,
        "-f",
        ".",
        "-X",
        f"queued.min.messages={count}",
        "-X",
        "queued.max.messages.kbytes=1000000",
    )
    consumed = processor_seconds(broker.pid)
    if len(read) != count:
        raise Failed(f"kcat has read {len(read)} of {count} messages")
    broker.admin("topic", "delete", topic)
    return (produced - before) / count * 1e6, (consumed - produced) / count * 1e6


def measure(broker, clients, warm_up_runs):
    """Returns the medians by (operation, listener, load)."""
    medians = {}
    lines = broker.directory / "messages"
    for load, (size, count) in LOADS.items():
        lines.write_bytes((b"x" * size + b"\n") * count)
        for listener, options in clients.items():
            print(f"{broker.name}: {load}, {listener} ...", file=sys.stderr)
            client = ["-b", broker.addresses[listener], *options]
            runs = [
                one_run(broker, client, f"{listener}-{size}-{i}", lines, count)
                for i in range(warm_up_runs + RUNS)
            ]
            for operation, costs in zip(("produce", "consume"), zip(*runs[warm_up_runs:])):
                medians[operation, listener, load] = statistics.median(costs)
    return medians


def compare(options):
    """Returns measurements and notes."""
    notes = [
        "One broker and one partition, without a sync before the acknowledgement; the median of "
        f"{RUNS} runs of kcat."
    ]
    with tempfile.TemporaryDirectory(prefix="faultline-") as home:
        certificate = None if options.plain else security.Certificate(Path(home))
        clients = {"PLAINTEXT": []} | ({"SSL": certificate.kcat_options} if certificate else {})
        settings = EQUAL_FLUSH | (certificate.settings if certificate else {})
        with contextlib.closing(
            FaultlineBroker(options.program, Path(home, "faultline"), clients, settings)
        ) as broker:
            ours = measure(broker, clients, warm_up_runs=1)
        theirs = {}
        try:
            if not options.alone:
                jars = fetch_jars()
                with contextlib.closing(
                    KafkaBroker(options.program, Path(home, "kafka"), clients, settings, jars)
                ) as broker:
                    theirs = measure(broker, clients, warm_up_runs=5)
                notes.append(
                    f"Apache Kafka {jars.version} has five more runs before each load, to warm up."
                )
        except NoJava as reason:
            notes.append(f"Apache Kafka was NOT measured: {reason}.")
        measurements = []
        for key, cost in ours.items():
            operation, listener, load = key
            name = f"CPU to {operation} a message of {load}" + (
                ", TLS" if listener == "SSL" else ""
            )
            measurements.append(
                Measurement(
                    name,
                    cost,
                    "us",
                    theirs[key] * GOALS[key[:2]] if theirs else None,
                    theirs.get(key),
                )
            )
        if certificate:
            measurements += [
                security.measure_idle_connections(options.program, Path(home, "idle"), certificate),
                security.measure_instructions(options.program, Path(home, "counted")),
            ]
    return measurements, notes
