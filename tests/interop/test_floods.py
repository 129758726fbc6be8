"""Tests how much one short request can make a real broker write, and how much work the broker does
for a client that has disconnected."""

import os
import pathlib
import struct
import time
import unittest

import pytest
import wire
from attacker import Attacker
from attacks import MIB, gzipped
from coordinators import QUICK, Request, init_producer, start_coordinators

from broker import Broker, wait_until

pytestmark = pytest.mark.ci


NOT_ENOUGH_REPLICAS, CONCURRENT_TRANSACTIONS, THROTTLING_QUOTA_EXCEEDED = 19, 51, 89


class Floods(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker(*QUICK))
        self.attacker = self.enterContext(Attacker(self.broker.address, 0))

    def stored_bytes(self):
        return sum(file.stat().st_size for file in pathlib.Path(self.broker.data).glob("*/*.log"))

    def is_idle(self):
        def processor_seconds():
            fields = (
                pathlib.Path(f"/proc/{self.broker.process.pid}/stat")
                .read_text()
                .rpartition(")")[2]
                .split()
            )
            return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

        before = processor_seconds()
        time.sleep(0.5)
        return processor_seconds() - before < 0.02

    def test_work_for_clients_that_have_gone_stops(self):
        bomb = gzipped(60 * MIB)
        topic = self.attacker.topic([bomb])
        # Each takes minutes. More requests are queued after the searches than the broker reads
        # ahead.
        searches = wire.list_offsets(topic, [0] * 20_000) + wire.API_VERSIONS * 100
        for requests in searches, wire.produce(topic, [bomb] * 1500):
            with wire.connect(self.broker.address) as peer:
                peer.sendall(requests)
        self.assertFalse(self.is_idle())
        wait_until(self.is_idle, "the broker to rest", seconds=15)

    def test_batches_that_a_topic_decompresses_do_not_add_up_to_megabytes(self):
        topic = self.attacker.topic(partitions=2, settings=[(b"compression.type", b"uncompressed")])
        producer, bomb = self.attacker.producer_id(), gzipped(1_000_000)
        first = wire.raw_batch(wire.record(b"v"), producer=producer)
        response = self.attacker.ask(wire.produce(topic, [bomb, first] + [bomb] * 50, partitions=2))
        self.assertEqual(
            [
                struct.unpack_from(">h", response, 14 + len(topic) + 30 * index)[0]
                for index in range(52)
            ],
            [0] + [THROTTLING_QUOTA_EXCEEDED] * 51,
        )
        self.assertLess(self.stored_bytes(), 2 * MIB)
        # The refused batch keeps its turn, although the partition does not know its producer yet.
        second = wire.raw_batch(wire.record(b"v"), producer=producer, sequence=1)
        for batch, error in (second, NOT_ENOUGH_REPLICAS), (first, 0), (second, 0):
            response = self.attacker.ask(wire.produce(topic, [b"", batch], partitions=2))
            self.assertEqual(struct.unpack_from(">h", response, 44 + len(topic))[0], error)

    def test_one_request_does_not_write_a_large_transaction_again_and_again(self):
        start_coordinators(self.broker.address)
        self.attacker.topic(partitions=20)
        name = "t" * 30_000
        producer = init_producer(name).response(self.broker.address)[2:]
        additions = [[name, *producer, False, [["victim", [index]]]] for index in range(20)]
        results = Request(24, 4, "[sqhb[s<i>]]", [additions], "ih[s[s[ih]]]", True).response(
            self.broker.address
        )[2]
        self.assertEqual(
            [topics[0][1][0][1] for _, topics in results], [0] * 9 + [CONCURRENT_TRANSACTIONS] * 11
        )
