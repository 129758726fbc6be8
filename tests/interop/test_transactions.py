"""Tests transactions of confluent-kafka on three processes: commit, abort, fencing, and
coordinators that are lost midway."""

import contextlib
import unittest
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from coordinators import QUICK, coordinator_lost, faultline

from broker import kcat, wait_until

SECONDS = 60


class Transactions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, *QUICK))
        cls.address = cls.cluster.address

    def setUp(self):
        self.name = self.id().rpartition(".")[2]  # of the topic, the group and the transactional id
        faultline(
            self.address, "topic", "create", self.name, "--partitions", 3, "--replication-factor", 3
        )

    def producer(self):
        producer = Producer(
            {
                "bootstrap.servers": self.address,
                "transactional.id": self.name,
                "reconnect.backoff.max.ms": 200,
                "transaction.timeout.ms": 120_000,
            }
        )
        producer.list_topics(self.name, SECONDS)
        producer.init_transactions(SECONDS)
        return producer

    def begin(self, producer, value):
        """Writes the value to each partition, and leaves the transaction open."""
        producer.begin_transaction()
        for partition in range(3):
            producer.produce(self.name, value, partition=partition)
        self.assertEqual(producer.flush(SECONDS), 0)

    def read(self, isolation="read_committed"):
        output = kcat(
            self,
            "-C",
            "-t",
            self.name,
            "-e",
            "-q",
            f"-Xisolation.level={isolation}",
            "-Xfetch.wait.max.ms=10",
        )
        return sorted(output.decode().split())

    def expect_committed(self, *values):
        wait_until(lambda: self.read().count(values[-1]) >= 3, "the markers")
        self.assertEqual(self.read(), sorted(values * 3))

    def expect_fenced(self, producer):
        with self.assertRaises(KafkaException) as caught:
            producer.commit_transaction(SECONDS)
        self.assertEqual(caught.exception.args[0].code(), KafkaError._FENCED)

    def test_a_successor_fences_a_producer_and_aborts_its_transaction(self):
        zombie = self.producer()
        self.begin(zombie, "zombie")
        successor = self.producer()
        self.expect_fenced(zombie)
        self.begin(successor, "successor")
        self.assertEqual(self.read(), [])
        self.assertEqual(self.read("read_uncommitted"), ["successor"] * 3 + ["zombie"] * 3)
        successor.commit_transaction(SECONDS)
        self.expect_committed("successor")

    def test_records_and_offsets_share_their_fate_when_a_coordinator_is_lost(self):
        consumer = self.enterContext(
            contextlib.closing(Consumer({"bootstrap.servers": self.address, "group.id": self.name}))
        )

        def begin(offset):
            # A producer that has seen its group's coordinator die can hang in the next call:
            # https://github.com/confluentinc/librdkafka/issues/5511
            producer = self.producer()
            self.begin(producer, str(offset))
            offsets = [TopicPartition(self.name, 0, offset)]
            producer.send_offsets_to_transaction(
                offsets, consumer.consumer_group_metadata(), SECONDS
            )
            return producer

        def committed_offset():
            wait_until(
                lambda: (
                    faultline(self.address, "transaction", "describe", self.name, "--json")[
                        "open_ms"
                    ]
                    is None
                ),
                "the end",
            )
            return faultline(self.address, "group", "describe", self.name, "--json")["offsets"][0][
                "committed"
            ]

        producer = begin(1)
        with coordinator_lost(self.cluster, "__transaction_state", "kill"):
            producer.commit_transaction(SECONDS)
            self.assertEqual(committed_offset(), 1)
        producer = begin(2)
        with coordinator_lost(self.cluster, "__consumer_offsets", "kill"):
            producer.abort_transaction(SECONDS)
            self.assertEqual(committed_offset(), 1)
        producer = begin(3)
        with (
            ThreadPoolExecutor() as pool,
            coordinator_lost(self.cluster, "__transaction_state", "pause"),
        ):
            # goes to the broker that has been replaced
            committing = pool.submit(producer.commit_transaction, SECONDS)
        committing.result()
        self.assertEqual(committed_offset(), 3)
        self.expect_committed("1", "3")
