"""Three kinds of producers write to three processes with acks=all. Meanwhile leaders are killed and
stopped, or nodes are restarted one after the other. Every acknowledged message is read back, once,
in order, and the log checker finds nothing."""

import os
import random
import subprocess
import threading
import time
import unittest

import pytest
from cluster import Cluster
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from history import History

from support.program import FAULTLINE

pytestmark = pytest.mark.ci


SECONDS = int(os.environ.get("FAULTLINE_CLUSTER_SECONDS", "60"))
TOPIC = "survivors"
PARTITIONS = 3  # one for each kind of producer

# Shorter than Kafka's defaults, so that a minute holds many failovers.
SETTINGS = (
    "broker.session.timeout.ms=1500",
    "broker.heartbeat.interval.ms=300",
    "controller.quorum.fetch.timeout.ms=500",
    "replica.lag.time.max.ms=1500",
    "leader.imbalance.check.interval.seconds=5",
)

# librdkafka logs each broken connection, which would bury the traceback of a failure.
QUIET = {"log_level": 2}


def end_offset(consumer, partition):
    """Leaders still move after the last fault, back to their preferred replicas. librdkafka does
    not retry this query at the new leader."""
    moved = (
        KafkaError.NOT_LEADER_FOR_PARTITION,
        KafkaError.LEADER_NOT_AVAILABLE,
        KafkaError.OFFSET_NOT_AVAILABLE,
        KafkaError.FENCED_LEADER_EPOCH,
        KafkaError.UNKNOWN_LEADER_EPOCH,
    )
    deadline = time.monotonic() + 60
    while True:
        try:
            return consumer.get_watermark_offsets(TopicPartition(TOPIC, partition), timeout=60)[1]
        except KafkaException as error:
            if error.args[0].code() not in moved or time.monotonic() > deadline:
                raise
            time.sleep(0.2)


class ConfluentProducer(threading.Thread):
    """librdkafka, idempotent, to partition 0: each message is an operation of the history."""

    def __init__(self, address, history, lock, stop):
        super().__init__()
        self.producer = Producer(
            {
                "bootstrap.servers": address,
                "acks": "all",
                "enable.idempotence": True,
                "linger.ms": 2,
                "message.timeout.ms": 120_000,
                "reconnect.backoff.max.ms": 200,
                "retry.backoff.ms": 50,
                **QUIET,
            }
        )
        self.history, self.lock, self.stop = history, lock, stop
        self.acknowledged = 0
        self.times = []  # of each acknowledged message: when it was sent, when it was acknowledged
        self.left = None

    def run(self):
        number = 0
        while not self.stop.is_set():
            self.send(number)
            number += 1
            self.producer.poll(0)
            time.sleep(0.002)
        self.left = self.producer.flush(120)

    def send(self, number):
        with self.lock:
            operation = self.history.invoke(0, "send", value=[["survivors-0", None, number]])
        sent = time.monotonic()

        def report(error, message):
            with self.lock:
                if error is None:
                    self.acknowledged += 1
                    self.times.append((sent, time.monotonic()))
                    self.history.complete(
                        operation,
                        0,
                        "ok",
                        "send",
                        value=[["survivors-0", message.offset(), number]],
                    )
                else:
                    self.history.complete(operation, 0, "info", "send", error=str(error))

        self.producer.produce(TOPIC, f"{number}".encode(), partition=0, on_delivery=report)


class CommandProducer(threading.Thread):
    """A command that sends each line of its stdin, and succeeds when all are acknowledged. One run
    is one operation."""

    LINES = 200

    def __init__(self, command, partition, process, history, lock, stop):
        super().__init__()
        self.command, self.partition, self.process = command, partition, process
        self.history, self.lock, self.stop = history, lock, stop
        self.acknowledged = 0
        self.first = 0

    def run(self):
        while not self.stop.is_set():
            numbers = range(self.first, self.first + self.LINES)
            self.first += self.LINES
            records = [[f"survivors-{self.partition}", None, number] for number in numbers]
            with self.lock:
                operation = self.history.invoke(self.process, "send", value=records)
            lines = "".join(f"{number}\n" for number in numbers)
            done = subprocess.run(
                self.command, input=lines, capture_output=True, text=True, timeout=180
            )
            with self.lock:
                self.history.complete(
                    operation, self.process, "ok" if done.returncode == 0 else "info", "send"
                )
            self.acknowledged += self.LINES if done.returncode == 0 else 0


class ClusterUnderFire(unittest.TestCase):
    def test_acknowledged_messages_survive_killed_and_stopped_leaders(self):
        with Cluster(3, *SETTINGS) as cluster:
            faults, _ = self.produce_during(
                cluster,
                lambda admin: self.disrupt_leaders(cluster, admin, time.monotonic() + SECONDS),
            )
            self.assertGreater(faults, SECONDS // 10)

    def test_a_rolling_restart_loses_nothing(self):
        with Cluster(3) as cluster:

            def restart_all(_):
                for node in (1, 2, 3):
                    time.sleep(1)
                    cluster.run("restart", str(node))
                time.sleep(1)

            _, times = self.produce_during(cluster, restart_all)
        took = sorted(acknowledged - sent for sent, acknowledged in times)
        moments = sorted(acknowledged for _, acknowledged in times)
        pause = max(later - earlier for earlier, later in zip(moments, moments[1:]))
        # Only printed: how fast this machine is decides nothing here.
        print(
            f"rolling restart: {len(took)} messages, p99 {took[len(took) * 99 // 100] * 1000:.0f} "
            f"ms, longest pause of acknowledgements {pause * 1000:.0f} ms"
        )

    def produce_during(self, cluster, inject):
        """Has all producers work while `inject` does, then holds the topic against what they were
        told.
        Returns what `inject` did, and the times of the first producer."""
        address = cluster.address
        admin = AdminClient({"bootstrap.servers": address, **QUIET})
        topic = NewTopic(
            TOPIC,
            num_partitions=PARTITIONS,
            replication_factor=3,
            config={"min.insync.replicas": "2"},
        )
        admin.create_topics([topic])[TOPIC].result(30)
        history = History(os.path.join(cluster.directory, "history.jsonl"))
        lock, stop = threading.Lock(), threading.Event()
        kcat = [
            "kcat",
            "-P",
            "-q",
            "-b",
            address,
            "-t",
            TOPIC,
            "-p",
            "1",
            "-X",
            "acks=all",
            "-X",
            "enable.idempotence=true",
            "-X",
            "message.timeout.ms=120000",
            "-X",
            "reconnect.backoff.max.ms=200",
        ]
        ours = [FAULTLINE, "produce", "-b", address, "-p", "2", "--timeout", "120000", TOPIC]
        producers = [
            ConfluentProducer(address, history, lock, stop),
            CommandProducer(kcat, 1, 1, history, lock, stop),
            CommandProducer(ours, 2, 2, history, lock, stop),
        ]
        for producer in producers:
            producer.start()
        try:
            injected = inject(admin)
        finally:
            stop.set()
            for producer in producers:
                producer.join()
        self.assertEqual(producers[0].left, 0)
        for producer in producers:
            self.assertGreater(producer.acknowledged, 200)
        for partition in range(PARTITIONS):
            values = self.read_back(address, partition, history)
            self.assertGreaterEqual(len(values), 200)
            self.assertEqual(
                len(set(values)), len(values), "an idempotent producer's message is there twice"
            )
        verdict, output = history.check()
        self.assertEqual(verdict, 0, output)
        return injected, producers[0].times

    def disrupt_leaders(self, cluster, admin, until):
        """Kills or stops the leader of one partition after the other. Returns how often."""
        rng = random.Random(11)
        faults = 0
        while time.monotonic() < until:
            leader = (
                admin.list_topics(TOPIC, timeout=30)
                .topics[TOPIC]
                .partitions[faults % PARTITIONS]
                .leader
            )
            if leader < 0:
                time.sleep(0.2)
                continue
            if rng.random() < 0.5:
                cluster.run("kill", str(leader))
                time.sleep(rng.uniform(1, 3))
                cluster.run("restart", str(leader))
            else:
                cluster.run("pause", str(leader))
                time.sleep(rng.uniform(2, 4))
                cluster.run("resume", str(leader))
            faults += 1
            time.sleep(rng.uniform(1, 2))
        return faults

    def read_back(self, address, partition, history):
        """The whole partition, as one final poll of the history."""
        settings = {"bootstrap.servers": address, "group.id": "unused", "enable.auto.commit": False}
        consumer = Consumer(settings | QUIET)
        name = f"{TOPIC}-{partition}"
        process = 10 + partition
        operation = history.invoke(process, "poll", final=True)
        end = end_offset(consumer, partition)
        consumer.assign([TopicPartition(TOPIC, partition, 0)])
        records = []
        deadline = time.monotonic() + 60
        while (not records or records[-1][1] + 1 < end) and time.monotonic() < deadline:
            message = consumer.poll(1)
            if message is not None and message.error() is None:
                records.append([name, message.offset(), int(message.value())])
        consumer.close()
        history.complete(operation, process, "ok", "poll", value=records, end=[name, end])
        return [value for _, _, value in records]
