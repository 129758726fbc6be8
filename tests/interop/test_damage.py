"""Tests damage on real files: every kind of file, every kind of damage, on a leader and on a
follower. Nothing that was acknowledged is lost, and the damaged node gets everything back. A single
broker recovers with `faultline salvage`."""

import itertools
import json
import pathlib
import re
import shutil
import subprocess
import unittest

import pytest
from cluster import Cluster
from coordinators import commit, faultline, partition_error, start_coordinators
from wire import Client, batch

from broker import Broker, wait_until
from support.program import FAULTLINE

pytestmark = pytest.mark.ci


RECORDS = [f"acknowledged-{number}".encode() for number in range(4)]
BATCH_BYTES = len(batch(RECORDS[0]))
LENGTH_AT = 9  # in a batch


def flipped(data, at):
    return data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :]


# What becomes of the content of a file; None removes it. The sizes are those of the last batch, if
# the file is a segment.
DAMAGE = {
    "bit-first": lambda data: flipped(data, 3),
    "bit-middle": lambda data: flipped(data, len(data.rstrip(b"\0")) // 2),
    "bit-last": lambda data: flipped(data, len(data.rstrip(b"\0")) - 2),
    "length": lambda data: flipped(data, max(len(data) - BATCH_BYTES, 0) + LENGTH_AT),
    "zero-end": lambda data: data[:-BATCH_BYTES].ljust(len(data), b"\0"),
    "short": lambda data: data[:-5],
    "batch-short": lambda data: data[:-BATCH_BYTES],
    "empty": lambda data: b"",
    "gone": lambda data: None,
}
OF_LOGS = [
    "00000000000000000000.log",
    "log-checkpoint",
    "leader-epoch-checkpoint",
    "producer-state",
    "partition.metadata",
]
# Files that are damaged together do not stand in for each other.
OF_NODES = [
    ["quorum/vote", "quorum/log", "meta.properties", "durable-extents"],
    ["quorum/promises", "meta.copy", "cluster.key"],
    ["quorum/snapshot-*", "cluster.key.copy"],
]


def damage(path, kind):
    content = DAMAGE[kind](path.read_bytes())
    path.unlink() if content is None else path.write_bytes(content)


def values_in(data):
    return re.findall(rb"acknowledged-\d", data or b"")


def idempotent_writer(address):
    """Returns write(client, topic, value, sequence), which repeats a batch until it is
    acknowledged."""

    def init_producer():
        _, error, producer, epoch = Client(address).call(22, 1, "si", [None, 1000], "ihqh")
        return None if error else (producer, epoch)

    def write(client, topic, value, sequence):
        wait_until(
            lambda: client.produce(topic, batch(value, producer=(*producer, sequence))) == 0,
            f"a write to {topic}",
        )

    wait_until(init_producer, "a producer id")
    producer = init_producer()
    return write


def data_of(cluster, node):
    return pathlib.Path(cluster.directory) / f"node-{node}" / "data"


def start_before_the_others(cluster, node):
    """The command fails, because the node cannot be in sync without them."""
    subprocess.run(
        [
            FAULTLINE,
            "cluster",
            "restart",
            str(node),
            "--dir",
            cluster.directory,
            "--timeout",
            "1500",
        ],
        capture_output=True,
        timeout=60,
    )


def leader_of(cluster_addresses, topic):
    """A client of the leader, once all three replicas are in sync."""
    any_broker = Client(cluster_addresses[1])
    wait_until(
        lambda: len(any_broker.partition(topic)["isr"]) == 3,
        f"the replicas of {topic} to be in sync",
    )
    return Client(cluster_addresses[any_broker.partition(topic)["leader"]])


class Damage(unittest.TestCase):
    def test_a_damaged_log_that_comes_back_first_makes_no_other_replica_lose_a_record(self):
        # the last: the directory
        cases = [*itertools.product(OF_LOGS, DAMAGE, (1, 2)), ("", "gone", 1), ("", "gone", 2)]
        topics = {
            f"{file[:9]}-{kind}-{victim}-min{minimum}": (file, kind, victim, minimum)
            for file, kind, victim in cases
            for minimum in (1, 2)
            if minimum == 2 or victim == 1
        }
        with Cluster(
            3, "log.retention.check.interval.ms=3600000", options=["--controllers", "1"]
        ) as cluster:
            addresses = {node["node"]: node["address"] for node in cluster.status["nodes"]}
            leader = Client(addresses[1])
            write = idempotent_writer(addresses[1])
            for topic, (*_, minimum) in topics.items():
                self.assertEqual(
                    leader.create(
                        topic, [["min.insync.replicas", str(minimum)]], replicas=[1, 2, 3]
                    ),
                    0,
                )
                write(leader, topic, RECORDS[0], 0)
            for node in (2, 1):  # so that the logs have all their files
                cluster.run("restart", str(node))
            faultline(addresses[1], "leaders", "elect", "--preferred")
            for sequence, topic in itertools.product(range(1, len(RECORDS)), topics):
                write(leader, topic, RECORDS[sequence], sequence)
            for node in (3, 2, 1):
                cluster.run("kill", str(node))

            for topic, (file, kind, victim, _) in topics.items():
                path = data_of(cluster, victim) / f"{topic}-0" / file
                damage(path, kind) if file else shutil.rmtree(path)
            for node in (1, 2):
                start_before_the_others(cluster, node)
            cluster.run("up")

            for topic, (_, _, victim, _) in topics.items():
                with self.subTest(topic):
                    new_leader = leader_of(addresses, topic)
                    # a repetition, which is not written again
                    write(new_leader, topic, RECORDS[-1], len(RECORDS) - 1)
                    write(new_leader, topic, b"later", len(RECORDS))
                    self.assertEqual(values_in(new_leader.fetch(topic)), RECORDS)
                    segments = sorted((data_of(cluster, victim) / f"{topic}-0").glob("*.log"))
                    self.assertEqual(
                        values_in(b"".join(segment.read_bytes() for segment in segments)), RECORDS
                    )

    def test_a_node_that_has_lost_a_log_and_the_record_of_its_length_does_not_lead(self):
        with Cluster(3, options=["--controllers", "1"]) as cluster:
            addresses = {node["node"]: node["address"] for node in cluster.status["nodes"]}
            write = idempotent_writer(addresses[1])
            self.assertEqual(Client(addresses[1]).create("t", replicas=[1, 2, 3]), 0)
            for sequence, value in enumerate(RECORDS):
                write(leader_of(addresses, "t"), "t", value, sequence)
            for node in (3, 2):
                cluster.run("kill", str(node))
            wait_until(
                lambda: Client(addresses[1]).partition("t")["isr"] == [1],
                "the others to leave the ISR",
            )
            cluster.run("kill", "1")
            shutil.rmtree(data_of(cluster, 1) / "t-0")
            damage(data_of(cluster, 1) / "durable-extents", "gone")
            start_before_the_others(cluster, 1)
            cluster.run("up")
            self.assertEqual(values_in(leader_of(addresses, "t").fetch("t")), RECORDS)

    def test_a_node_with_damaged_metadata_or_identity_starts_and_is_the_same_voter(self):
        with Cluster(3, "metadata.log.max.record.bytes.between.snapshots=1024") as cluster:
            addresses = {node["node"]: node["address"] for node in cluster.status["nodes"]}
            self.assertEqual(
                Client(addresses[1]).create("t", [["min.insync.replicas", "2"]], replication=3), 0
            )
            write = idempotent_writer(addresses[1])
            for number in range(8):  # enough for a snapshot
                self.assertEqual(Client(addresses[1]).create(f"other-{number}"), 0)
            for sequence, value in enumerate(RECORDS):
                write(leader_of(addresses, "t"), "t", value, sequence)
            identities = {
                node: (data_of(cluster, node) / "meta.properties").read_text() for node in addresses
            }
            cases = itertools.product(
                OF_NODES, ["bit-middle", "zero-end", "empty", "gone"], ["leader", "follower"]
            )
            for files, kind, role in cases:
                with self.subTest(files=files, damage=kind, role=role):
                    leader = faultline(addresses[1], "quorum", "describe", "--json")["leader"]
                    victim = leader if role == "leader" else leader % 3 + 1
                    cluster.run("kill", str(victim))
                    for path in [
                        path for file in files for path in data_of(cluster, victim).glob(file)
                    ]:
                        # a key that was taken away stays away
                        if (path.name, kind) != ("cluster.key", "gone"):
                            damage(path, kind)
                    cluster.run("restart", str(victim))
                    self.assertEqual(
                        (data_of(cluster, victim) / "meta.properties").read_text(),
                        identities[victim],
                    )
                    self.assertEqual(values_in(leader_of(addresses, "t").fetch("t")), RECORDS)

    def test_a_single_broker_waits_for_an_operator_who_is_told_what_is_given_up(self):
        def salvage(*options, status):
            done = subprocess.run(
                [FAULTLINE, "salvage", "--data", broker.data, *options],
                capture_output=True,
                text=True,
            )
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
            return done.stdout + done.stderr

        with Broker("offsets.topic.num.partitions=1") as broker:
            client = Client(broker.address)
            write = idempotent_writer(broker.address)
            start_coordinators(broker.address)
            self.assertEqual(client.create("t"), 0)
            for sequence, value in enumerate(RECORDS):
                write(client, "t", value, sequence)
            for offset in (1, 2):
                self.assertEqual(
                    partition_error(commit("billing", "t", offset=offset).response(broker.address)),
                    0,
                )
            self.assertIn("stop it first", salvage(status=2))
            broker.kill()
            self.assertIn("No log", salvage(status=0))
            segments = {
                log: pathlib.Path(broker.data, log, OF_LOGS[0])
                for log in ("t-0", "__consumer_offsets-0")
            }
            for log, text in ("t-0", RECORDS[1]), ("__consumer_offsets-0", b"billing"):
                data = segments[log].read_bytes()
                segments[log].write_bytes(flipped(data, data.index(text)))
            damaged = segments["t-0"].read_bytes()

            broker.start()
            self.assertNotEqual(client.produce("t", batch()), 0)
            broker.stop()
            said = salvage(status=1)
            self.assertRegex(
                said,
                r"(?s)2 logs are damaged.*groups.*t-0\n  offset 1: at most 1 record.*--give-up",
            )
            self.assertIn(
                "no damaged log named 'u-0'", salvage("--give-up", "t-0", "u-0", status=2)
            )
            self.assertEqual(segments["t-0"].read_bytes(), damaged)
            given_up = json.loads(salvage("--give-up", *segments, "--json", status=0))["damaged"]
            self.assertEqual(
                [(lost["begin"], lost["end"]) for log in given_up for lost in log["lost"]],
                [(0, 1), (1, 2)],
            )

            broker.start()
            write(client, "t", b"later", len(RECORDS))
            self.assertEqual(values_in(client.fetch("t")), [RECORDS[0], *RECORDS[2:]])
            self.assertRegex(
                faultline(broker.address, "group", "describe", "billing"), r"t +0 +2 +5"
            )
