"""Tests compacted topics on a real process, written and read by clients that others wrote."""

import json
import random
import unittest

from kafka import KafkaConsumer, TopicPartition

from broker import Broker, kcat, wait_until
from support.program import faultline


class Compaction(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker("log.cleaner.backoff.ms=20"))
        self.log = []

    def faultline(self, *words):
        return faultline(*words, "-b", self.broker.address).stdout

    def create(self, *settings):
        settings = ("segment.bytes=4096", "max.compaction.lag.ms=100", *settings)
        self.faultline("topic", "create", "table", *(f"--config={setting}" for setting in settings))

    def progress(self):
        return json.loads(self.faultline("topic", "compaction", "table", "--json"))[0]

    def write(self, codec):
        """An empty value stands for a tombstone."""
        rng = random.Random(len(self.log))
        records = [
            (f"k{rng.randrange(400)}", rng.choice(["", f"v{i}", f"w{i}"])) for i in range(500)
        ] + [("end", codec)]
        kcat(
            self.broker,
            "-P",
            "-t",
            "table",
            "-K:",
            "-Z",
            "-z",
            codec,
            "-X",
            "batch.num.messages=20",
            "-X",
            "enable.idempotence=true",
            stdin="".join(f"{key}:{value}\n" for key, value in records).encode(),
        )
        self.log += records

    def last_records(self, tombstones):
        last = {key: offset for offset, (key, _) in enumerate(self.log)}
        return [
            f"{at} {key} {value}"
            for at, (key, value) in enumerate(self.log)
            if last[key] == at and (value or tombstones)
        ]

    def read(self):
        return (
            kcat(
                self.broker,
                "-C",
                "-t",
                "table",
                "-e",
                "-X",
                "check.crcs=true",
                "-X",
                "fetch.wait.max.ms=10",
                "-f",
                r"%o %k %s\n",
            )
            .decode()
            .splitlines()
        )

    def test_the_last_record_of_each_key_stays_through_kills_in_the_middle_of_passes(self):
        self.create("cleanup.policy=compact")
        rate = "log.cleaner.io.max.bytes.per.second"
        self.faultline("config", "set", "broker", "default", f"{rate}=100000")
        for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
            self.write(codec)
            wait_until(
                lambda: (
                    (now := self.progress())["clean_end"] == len(self.log)
                    or (now["percent"] or 0) > 60
                ),
                "a pass",
            )
            self.broker.kill()
            self.broker.start()
        self.faultline("config", "unset", "broker", "default", rate)
        wait_until(lambda: self.progress()["clean_end"] == len(self.log), "a clean log")
        self.assertEqual(self.read(), self.last_records(tombstones=True))

    def test_tombstones_go_from_an_idle_topic_that_became_compacted(self):
        self.create("delete.retention.ms=100")
        for codec in ("none", "gzip") * 3:
            self.write(codec)
        self.assertEqual(self.progress()["state"], "off")
        self.faultline("topic", "alter", "table", "--config=cleanup.policy=compact,delete")
        expected = self.last_records(tombstones=False)
        wait_until(lambda: self.read() == expected, "the tombstones to go")
        # One batch in each response. This client fails on a response that has only empty ones.
        consumer = KafkaConsumer(
            bootstrap_servers=self.broker.address,
            consumer_timeout_ms=10_000,
            max_partition_fetch_bytes=1,
        )
        self.addCleanup(consumer.close)
        consumer.assign([TopicPartition("table", 0)])
        consumer.seek_to_beginning()
        self.assertEqual(
            [f"{r.offset} {r.key.decode()} {r.value.decode()}" for _, r in zip(expected, consumer)],
            expected,
        )

    def test_a_record_without_a_key_is_refused(self):
        self.create("cleanup.policy=compact")
        with self.assertRaisesRegex(AssertionError, "failed to validate record"):
            kcat(self.broker, "-P", "-t", "table", stdin=b"value\n")
