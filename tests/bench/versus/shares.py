"""Measures share groups on one partition beside Apache Kafka: the brokers' processor time for an
acknowledged record, and the pause after `kill -9` of the leader.

Processor time counts while the consumers work off the first nine tenths of 100,000 records, without
writing them. The pause is the longest time between two confirmed acknowledgements of one consumer.
Each kill meets a new group, so the leader is sometimes its coordinator too.
"""

import contextlib
import itertools
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from clusters import Failed, Faultline, Kafka, run, wait_for
from java import NoJava, fetch_jars
from measurements import Measurement

CONSUMERS = (1, 16)
WARM_UP_RUNS, RUNS = 10, 5
KILLS_MAX = 5
GOAL = 1 / 2  # our processor time as a share of Kafka's, at most
JOIN_SECONDS = 12  # a member has its assignment after two more heartbeats


class Drain:
    """A process of Drain.java, and the acknowledgements that it has reported."""

    def __init__(self, cluster, jars, topic, group, consumers, rest_ms=0):
        source = Path(__file__).with_name("Drain.java")
        arguments = source, cluster.bootstrap(), topic, group, consumers, rest_ms
        self.process = subprocess.Popen(
            ["java", "-cp", jars.class_path, *map(str, arguments)], stdout=subprocess.PIPE
        )
        self.records, self.times_ns, self.served = 0, [], set()
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.process.stdout:
            consumer, records, at = map(int, line.split())
            self.served.add(consumer)
            self.times_ns.append(at)
            self.records += records

    def close(self):
        self.process.kill()
        self.process.wait()


def create(cluster, topic):
    options = "--partitions=1", "--replication-factor=3", "--set=min.insync.replicas=2"
    cluster.admin("topic", "create", topic, *options)
    cluster.settle(topic)


def fill(cluster, topic, count):
    """Batches have the Java producer's size. One of kcat's own would fill the window of locks."""
    lines = cluster.directory / "messages"
    lines.write_bytes((b"x" * 100 + b"\n") * count)
    settings = "-Xbatch.size=16384", "-Xenable.idempotence=true"
    run("kcat", "-P", "-b", cluster.bootstrap(), "-t", topic, *settings, "-l", lines)


def drain_once(cluster, drain, topic, count):
    """Returns microseconds for each record, and records a second. The consumers are stopped while
    the records are written, so that the cost of writing does not count."""
    drain.process.send_signal(signal.SIGSTOP)
    fill(cluster, topic, count)
    before, began, used = drain.records, time.monotonic(), cluster.processor_seconds()
    drain.process.send_signal(signal.SIGCONT)

    # The last acknowledgements wait for a fetch that finds no records, while the brokers are idle.
    wait_for("most acknowledgements", lambda: drain.records >= before + 0.9 * count, 0.005)
    used, took = cluster.processor_seconds() - used, time.monotonic() - began
    records = drain.records - before
    wait_for("all acknowledgements", lambda: drain.records >= before + count)
    return used / records * 1e6, records / took


def measure_cost(cluster, jars, consumers, count):
    topic = f"queue-{consumers}"
    create(cluster, topic)
    fill(cluster, topic, 1)
    with contextlib.closing(Drain(cluster, jars, topic, topic, consumers)) as drain:
        wait_for("the first acknowledgement", lambda: drain.records)
        time.sleep(JOIN_SECONDS)
        runs = [drain_once(cluster, drain, topic, count) for _ in range(WARM_UP_RUNS + RUNS)]
    cluster.admin("topic", "delete", topic)

    cost, rate = map(statistics.median, zip(*runs[WARM_UP_RUNS:]))
    yield Measurement(f"group of {consumers}, CPU for an acknowledged record", cost, "us")
    yield Measurement(f"group of {consumers}, acknowledged records", rate, "1/s")
    yield Measurement(f"group of {consumers}, members that got records", len(drain.served), "")


def kill_once(cluster, jars, topic, turn):
    """Returns the longest time between two acknowledgements, in milliseconds. Each turn has a new
    group, so the leader is its coordinator in some turns."""
    leader = cluster.settle(topic)[0]
    with contextlib.closing(Drain(cluster, jars, topic, f"turn-{turn}", 1, rest_ms=10)) as drain:
        wait_for("acknowledgements before the kill", lambda: len(drain.times_ns) > 50)
        last = len(drain.times_ns) - 1
        os.kill(cluster.pids[leader], signal.SIGKILL)
        wait_for("acknowledgements after the kill", lambda: len(drain.times_ns) > last + 50)
    cluster.start_again(leader)
    return max(after - before for before, after in itertools.pairwise(drain.times_ns[last:])) / 1e6


def measure(name, make_cluster, jars, options):
    with (
        tempfile.TemporaryDirectory(prefix="faultline-") as directory,
        contextlib.closing(make_cluster(directory)) as cluster,
    ):
        cluster.start()
        cluster.wait_until_all_respond()
        for consumers in CONSUMERS:
            print(f"{name}: a group of {consumers} ...", file=sys.stderr)
            yield from measure_cost(cluster, jars, consumers, options.records)

        create(cluster, "failover")
        fill(cluster, "failover", 200_000)
        pauses = []
        for turn in range(min(options.kills, KILLS_MAX)):
            pauses.append(kill_once(cluster, jars, "failover", turn))
            print(f"{name}: kill {turn + 1}: {pauses[-1]:.0f} ms", file=sys.stderr)
        yield Measurement("kill -9 of the leader, median", statistics.median(pauses), "ms")
        yield Measurement("kill -9 of the leader, maximum", max(pauses), "ms")


def compare(options):
    """Returns measurements and notes."""
    try:
        jars = fetch_jars()
    except NoJava as reason:
        raise Failed(f"this benchmark needs the Java client: {reason}") from None
    program = options.program
    ours = list(measure("Faultline", lambda folder: Faultline(program, folder), jars, options))
    if not options.alone:
        theirs = measure("Apache Kafka", lambda folder: Kafka(program, folder, jars), jars, options)
        for measurement, other in zip(ours, list(theirs)):
            measurement.peer = other.value
            if measurement.unit == "us":
                measurement.at_most = GOAL * other.value
    return ours, [
        f"Three brokers and the Java client {jars.version} have their default settings.",
        f"The median of {RUNS} runs of {options.records} records, after {WARM_UP_RUNS} to warm up.",
        "Faultline syncs to the disk before it confirms an acknowledgement; Apache Kafka does not.",
    ]
