"""Measures the start of one broker that has a large log, after a clean stop and after kill -9.

A start lasts from the launch of the process until a record is acknowledged. Its bytes are those of
all read calls until then (`rchar`), so they include Kafka's jars, and exclude the files that it
maps. The page cache is left as it is. The kill follows a further write of a tenth of the log.
"""

import contextlib
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from clusters import Failed, Kafka, free_addresses, run, wait_for
from confluent_kafka import Producer
from measurements import Measurement

from java import NoJava, fetch_jars

TOPIC = "large"
BATCH_BYTES = 16384  # the Java client's default
RECORD_BYTES = 16000  # A start reads batches, not records, and Python is slow with many records.
QUEUED_RECORDS = 3000
TIMEOUT_SECONDS = 1800


class FaultlineNode:
    name = "Faultline"

    def __init__(self, program, directory):
        (self.address,) = free_addresses(1)
        self.command = [program, "broker", "--data", directory / "data", "--listen", self.address]
        self.log = directory / "log"

    def launch(self):
        with open(self.log, "a") as log:
            return subprocess.Popen(self.command, stdout=log, stderr=log)


class KafkaNode:
    def __init__(self, program, directory, jars):
        self.name = f"Apache Kafka {jars.version}"
        self.kafka = Kafka(program, directory, jars, nodes=(1,))
        self.address = self.kafka.addresses[1]

    def launch(self):
        self.kafka.start()
        return self.kafka.processes[1]


@contextlib.contextmanager
def running(node):
    """Yields the process, and kills it unless it has ended."""
    process = node.launch()
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def write(process, address, count):
    """Returns when `count` records are acknowledged. The broker may still be starting."""
    errors = []
    producer = Producer(
        {
            "bootstrap.servers": address,
            "batch.size": BATCH_BYTES,
            "linger.ms": 0 if count == 1 else 5,
            "message.timeout.ms": TIMEOUT_SECONDS * 1000,
            "reconnect.backoff.ms": 5,
            "reconnect.backoff.max.ms": 5,
            "retry.backoff.ms": 5,
            "retry.backoff.max.ms": 5,
            "topic.metadata.refresh.fast.interval.ms": 5,
            "delivery.report.only.error": True,
            "on_delivery": lambda error, _: errors.append(error),
            "log_level": 0,
        }
    )

    def wait_until_queued(at_most):
        while len(producer) > at_most and not errors:
            if process.poll() is not None:
                raise Failed(f"the broker has ended with {process.returncode} during a write")
            if at_most:
                producer.poll(0.005)
            else:
                producer.flush(1)
        if errors:
            raise Failed(f"a record was not acknowledged: {errors[0]}")

    value = os.urandom(RECORD_BYTES)
    for _ in range(count):
        wait_until_queued(QUEUED_RECORDS)
        producer.produce(TOPIC, value, partition=0)
    wait_until_queued(0)


def wait_for_port(process, address):
    """librdkafka would notice the port up to a second late."""
    host, port = address.split(":")
    while process.poll() is None:
        with contextlib.suppress(OSError), socket.create_connection((host, int(port))):
            return
        time.sleep(0.002)
    raise Failed(f"the broker has ended with {process.returncode} during its start")


def bytes_read(process):
    fields = Path(f"/proc/{process.pid}/io").read_text().split()
    return int(fields[fields.index("rchar:") + 1])


@contextlib.contextmanager
def timed_start(node, case, log_bytes, measurements):
    began = time.monotonic()
    with running(node) as process:
        wait_for_port(process, node.address)
        write(process, node.address, 1)
        milliseconds, read = (time.monotonic() - began) * 1e3, bytes_read(process)
        measurements += [
            Measurement(f"{case}: first acknowledged record", milliseconds, "ms"),
            Measurement(f"{case}: bytes read", read / 1e6, "MB"),
            Measurement(f"{case}: share of the log", 100 * read / log_bytes, "%"),
        ]
        yield process


def measure(make_node, options):
    records = max(int(options.gigabytes * 1e9) // RECORD_BYTES, 10)
    measurements = []
    needed, free = 1.2 * options.gigabytes, shutil.disk_usage(options.dir).free / 1e9
    if free < needed:
        raise Failed(f"{options.dir} has {free:.1f} GB free, and needs {needed:.1f}; use --dir")
    with tempfile.TemporaryDirectory(prefix="faultline-", dir=options.dir) as directory:
        node = make_node(Path(directory))
        print(f"{node.name}: writing {options.gigabytes:g} GB ...", file=sys.stderr)
        with running(node) as process:
            wait_for_port(process, node.address)
            create = "topic", "create", TOPIC, "--partitions", 1, "--replication-factor", 1
            wait_for("the topic", lambda: run(options.program, *create, "-b", node.address) or True)
            write(process, node.address, records)
            process.terminate()
            process.wait(TIMEOUT_SECONDS)
        with timed_start(node, "clean start", records * RECORD_BYTES, measurements) as process:
            write(process, node.address, records // 10)
        records += records // 10
        with timed_start(node, "after kill -9", records * RECORD_BYTES, measurements):
            pass
    return measurements


def compare(options):
    """Returns measurements and notes."""
    ours = measure(lambda directory: FaultlineNode(options.program, directory), options)
    next(one for one in ours if one.name == "clean start: share of the log").at_most = 0.1
    notes = [f"One broker with default settings, and one partition of {options.gigabytes:g} GB."]
    if options.alone:
        return ours, notes
    try:
        jars = fetch_jars()
    except NoJava as reason:
        return ours, [*notes, f"Apache Kafka was NOT measured: {reason}."]

    theirs = measure(lambda directory: KafkaNode(options.program, directory, jars), options)
    for own, other in zip(ours, theirs):
        own.peer = other.value
        if own.unit == "ms":
            own.at_most = other.value / 10
    return ours, [*notes, "Kafka's bytes include its jars, and exclude the files that it maps."]
