"""A load that reaches all threads of a secure cluster, and the checks that it has lost and
reordered nothing. The caller brings the faults.

`faultline verify` sends small records, which the brokers compress with zstd. Beside it, librdkafka
sends large batches that it has compressed itself, to a plain and to a compacted topic. All clients
use TLS and SCRAM.
"""

import contextlib
import itertools
import json
import pathlib
import random
import signal
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

from support.program import FAULTLINE, TIMEOUT, faultline

NODES = (1, 2, 3)
PARTITIONS = 3
BURST = 900  # records of 1 KB: one batch, which stays large after compression
KEYS = 200
TOPICS = {
    "bulk": (),
    "latest": ("cleanup.policy=compact", "segment.bytes=1048576", "min.cleanable.dirty.ratio=0.1"),
}
SETTINGS = (
    "min.insync.replicas=2",
    "log.cleaner.backoff.ms=500",
    "group.initial.rebalance.delay.ms=0",
    "offsets.topic.num.partitions=3",
)


def value_of(number):
    return b"%d " % number + random.Random(number).randbytes(500).hex().encode()


class SecureDrill:
    def __init__(self, cluster):
        self.cluster, self.address = cluster, cluster.address
        properties = pathlib.Path(cluster.directory, "client.properties")
        self.connection = "-b", self.address, "--command-config", properties
        self.client = dict(line.split("=", 1) for line in properties.read_text().splitlines())
        self.bursts = 0  # that were acknowledged
        self.stopping = threading.Event()
        self.writer = None

    def admin(self, *words, **options):
        return faultline(*words, *self.connection, "--timeout", "60s", **options)

    def wait_for_bursts(self, count):
        """Waits until so many more have been acknowledged."""
        goal = self.bursts + count
        while self.bursts < goal:
            if self.writer.done():
                self.writer.result()
            time.sleep(0.05)

    def write_bursts(self):
        """The numbers of each partition rise, and none may fail."""
        producer = Producer(
            self.client | {"compression.type": "zstd", "enable.idempotence": True, "linger.ms": 200}
        )
        errors = []
        while not self.stopping.wait(0.5):
            numbers = range(self.bursts * BURST, (self.bursts + 1) * BURST)
            for topic, number in itertools.product(TOPICS, numbers):
                producer.produce(
                    topic,
                    value_of(number),
                    key=b"%d" % (number % KEYS),
                    partition=self.bursts % PARTITIONS,
                    on_delivery=lambda error, _: error and errors.append(error),
                )
            assert producer.flush(TIMEOUT) == 0
            assert not errors
            self.bursts += 1

    def written_to(self, partition):
        bursts = range(partition, self.bursts, PARTITIONS)
        return [burst * BURST + i for burst in bursts for i in range(BURST)]

    def read(self, topic, partition):
        """Returns the numbers of a partition's records, whose values it checks."""
        settings = {"group.id": "none", "enable.auto.commit": False, "enable.partition.eof": True}
        with contextlib.closing(Consumer(self.client | settings)) as consumer:
            consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING)])
            numbers = []
            while True:
                record = consumer.poll(TIMEOUT)
                assert record is not None, f"{topic}-{partition} cannot be read"
                if record.error():
                    assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
                    return numbers
                numbers.append(int(record.value().split()[0]))
                assert record.value() == value_of(numbers[-1])

    def check_bursts(self):
        for partition in range(PARTITIONS):
            written = self.written_to(partition)
            assert self.read("bulk", partition) == written
            deadline = time.monotonic() + 120
            while len(kept := self.read("latest", partition)) == len(written):
                assert time.monotonic() < deadline, f"latest-{partition} is not compacted"
                time.sleep(0.5)
            assert kept == sorted(set(kept) & set(written))
            assert kept[-KEYS:] == written[-KEYS:]

    @contextlib.contextmanager
    def verify(self, out):
        words = "verify", *self.connection, "--until-stopped", "--groups", "--json", "--out", out
        load = "--set", "compression.type=zstd", "--record-size", "1000", "--wait", "3m"
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        with (
            subprocess.Popen([FAULTLINE, *map(str, words), *load], **pipes) as process,
            ThreadPoolExecutor() as pool,
        ):
            try:
                assert any("all clients are running" in line for line in process.stderr)
                # Its progress would fill the pipe.
                ended = pool.submit(process.communicate)
                yield
                process.send_signal(signal.SIGINT)
                verdict, progress = ended.result(TIMEOUT)
            finally:
                process.kill()
        assert process.returncode == 0, verdict + progress
        assert json.loads(verdict)["leader_changes"]


@contextlib.contextmanager
def secure_drill(out, program=FAULTLINE):
    """The load runs during the block, and is checked after it. `program` runs the brokers, and
    `out` gets the report of `verify`."""
    with Cluster(len(NODES), *SETTINGS, program=program, options=["--secure"]) as cluster:
        drill = SecureDrill(cluster)
        for topic, settings in TOPICS.items():
            config = [word for setting in settings for word in ("--config", setting)]
            drill.admin("topic", "create", topic, "--partitions", PARTITIONS, *config)

        with drill.verify(out), ThreadPoolExecutor() as pool:
            drill.writer = pool.submit(drill.write_bursts)
            try:
                yield drill
                # Each partition then has a closed segment, which compaction can shrink.
                drill.wait_for_bursts(max(PARTITIONS, 4 * PARTITIONS - drill.bursts))
            finally:
                drill.stopping.set()
            drill.writer.result()
        drill.check_bursts()
