"""Runs each attack of attacks*.py beside a canary: a client that writes a record and reads it back,
a hundred times a second.

The canary's p99 stays below 100 ms, the broker's memory below the budget that it states, and the
broker starts again afterwards. ATTACK_SECONDS=5 runs the long version. The short one may share its
machine with other tests. So it allows for the delays of a second canary at a broker that is not
attacked, and for the time that the attacked broker has waited for a core. It tries again if only
the latency was too high.
"""

import contextlib
import json
import multiprocessing
import os
import pathlib
import re
import resource
import shutil
import socket
import struct
import subprocess
import time
import types
import unittest

import attacks
import attacks_on_coordinators
import pytest
import wire
from attacker import Attacker
from cluster import Cluster

from broker import Broker, wait_until
from support.program import FAULTLINE

pytestmark = pytest.mark.ci


LONG = "ATTACK_SECONDS" in os.environ
SECONDS = float(os.environ.get("ATTACK_SECONDS", 0.2))
ATTEMPTS = 1 if LONG else 4
P99_SECONDS_MAX = 0.1
# Below the defaults, so that a short attack reaches them.
SETTINGS = (
    "queued.max.request.bytes=104857600",
    "log.cache.bytes=16777216",
    *attacks_on_coordinators.SETTINGS,
)
CANARY_VALUE = b"tweet" * 200


def setUpModule():
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))


def sing(client, topic):
    """Returns how long the write took, and the read."""
    begin = time.monotonic()
    error, offset = wire.produced(
        topic, client.ask(wire.produce(topic, [wire.raw_batch(wire.record(CANARY_VALUE))]))
    )
    written = time.monotonic()
    assert error == 0, f"the canary's write was refused with error {error}"
    assert CANARY_VALUE in client.ask(wire.fetch(topic, [offset], wait_ms=1000)), (
        "the canary's record is missing"
    )
    return [written - begin, time.monotonic() - written]


@contextlib.contextmanager
def canary(address, topic=b"canary"):
    """Sings in a process of its own. What it yields has `p99` afterwards."""

    def run():
        client = wire.Connection(address)
        theirs.send([sing(client, topic) for _ in range(10)])
        delays = []
        while not theirs.poll(0.01):
            delays += sing(client, topic)
        theirs.send(sorted(delays + sing(client, topic)))
        client.close()

    ours, theirs = multiprocessing.Pipe()
    process = multiprocessing.get_context("fork").Process(target=run)
    process.start()
    theirs.close()
    result = types.SimpleNamespace()
    try:
        ours.recv()
        yield result
        ours.send("stop")
        measured = ours.recv()
        result.p99 = measured[len(measured) * 99 // 100]
    finally:
        process.kill()
        process.join()
        ours.close()


def without_waits_for_a_core(seconds, pid):
    """Returns the part of `seconds` in which a busy process would have been running.

    Source: Documentation/scheduler/sched-stats.rst of Linux.
    """
    statistics = pathlib.Path(f"/proc/{pid}/schedstat")
    if LONG or not statistics.exists():
        return seconds
    running, waiting, _ = map(int, statistics.read_text().split())
    return seconds * running / (running + waiting) if running else seconds


@contextlib.contextmanager
def broker_with_canary_topic(*settings, descriptors=None):
    with Broker(*settings, descriptors=descriptors) as broker:
        with Attacker(broker.address, 0) as admin:
            admin.topic(name=b"canary")
        yield broker


def takes_writes(address, topic):
    with Attacker(address, 0) as client:
        return client.write(topic, [attacks.TINY]) == 0


def view_of(cluster):
    """What any client can find out about a cluster."""
    nodes = cluster.status["nodes"]
    quorum = json.loads(
        subprocess.check_output(
            [FAULTLINE, "quorum", "describe", "--json", "-b", nodes[0]["address"]]
        )
    )
    leader = next(node for node in nodes if takes_writes(node["address"], b"replicated"))
    properties = pathlib.Path(cluster.directory, "node-1", "server.properties").read_bytes()
    return types.SimpleNamespace(
        nodes=nodes,
        quorum=quorum,
        leader=leader["address"],
        cluster_id=re.search(rb"cluster\.id=(\S+)", properties)[1],
        follower=next(node["node"] for node in nodes if node is not leader),
        controller=next(
            voter["listener"] for voter in quorum["voters"] if voter["node"] == quorum["leader"]
        ),
        not_controller=next(node["address"] for node in nodes if node["node"] != quorum["leader"]),
    )


class Canary(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.left_alone = cls.enterClassContext(broker_with_canary_topic())

    def peak_mebibytes(self, pid, printed):
        """No attack fills all tables at once, so the part of the budget that is for traffic has to
        do."""
        peak = (
            int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[1])
            // 1024
        )
        self.assertLess(peak, int(re.search(r"(\d+) MiB of it for traffic", printed)[1]))
        return peak

    def on_a_broker(self, attack):
        with broker_with_canary_topic(*SETTINGS, descriptors=attack.descriptors) as broker:
            with canary(broker.address) as bird, Attacker(broker.address, SECONDS) as attacker:
                attack(attacker)
            p99 = without_waits_for_a_core(bird.p99, broker.process.pid)
            peak = self.peak_mebibytes(broker.process.pid, broker.process.stdout.readline())
            broker.kill()
            broker.start()
            wait_until(lambda: takes_writes(broker.address, b"canary"), "a write after the restart")
            broker.process.kill()
            self.assertNotIn("log_refused", broker.process.stderr.read())
        return p99, peak

    def on_a_cluster(self, attack):
        # A busy machine must not look like an attack that has worked.
        patient = (
            ()
            if LONG
            else ("controller.quorum.fetch.timeout.ms=2000", "broker.session.timeout.ms=9000")
        )
        with Cluster(3, *SETTINGS, *patient, "max.connections=500") as cluster:
            with Attacker(cluster.status["nodes"][0]["address"], 0) as admin:
                admin.topic(name=b"replicated", replicas=3)
            wait_until(
                lambda: any(
                    takes_writes(node["address"], b"replicated") for node in cluster.status["nodes"]
                ),
                "a leader",
            )
            before = view_of(cluster)
            with (
                canary(before.leader, b"replicated") as bird,
                Attacker(before.leader, SECONDS) as attacker,
            ):
                attack(attacker, before)
            after = view_of(cluster)
            self.assertEqual(
                (after.quorum["epoch"], after.leader), (before.quorum["epoch"], before.leader)
            )
            printed = pathlib.Path(cluster.directory, "node-1", "log").read_text()
            leader = next(node for node in after.nodes if node["address"] == after.leader)
            p99 = without_waits_for_a_core(bird.p99, leader["pid"])
            return p99, max(self.peak_mebibytes(node["pid"], printed) for node in after.nodes)

    def check_attack(self, run, attack):
        for _ in range(ATTEMPTS):
            with canary(self.left_alone.address) as control:
                p99, peak = run(self, attack)
            print(
                f"{attack.__name__}: p99 {p99 * 1000:.0f} ms ({control.p99 * 1000:.0f} ms left "
                f"alone), {peak} MiB",
                flush=True,
            )
            if p99 < P99_SECONDS_MAX + (0 if LONG else 5 * control.p99):
                return
        self.fail(f"the canary's p99 was {p99 * 1000:.0f} ms")


def add_tests(table, run):
    for name, attack in table.items():
        if LONG or attack.short:
            setattr(
                Canary, f"test_{name}", lambda self, attack=attack: self.check_attack(run, attack)
            )


add_tests(attacks.ON_A_BROKER, Canary.on_a_broker)
add_tests(attacks.ON_A_CLUSTER, Canary.on_a_cluster)


class Dependencies(unittest.TestCase):
    def test_nothing_is_acknowledged_into_a_directory_that_is_gone(self):
        ways = {
            "removed": shutil.rmtree,
            "moved": lambda data: os.rename(data, data + ".moved"),
            "one partition removed": lambda data: shutil.rmtree(data + "/canary-0"),
        }
        for name, vanish in ways.items():
            for flush in (1, 1000):
                with (
                    self.subTest(name, flush=flush),
                    broker_with_canary_topic(f"log.flush.interval.messages={flush}") as broker,
                ):
                    self.addCleanup(shutil.rmtree, broker.data + ".moved", ignore_errors=True)
                    self.assertTrue(takes_writes(broker.address, b"canary"))
                    vanish(broker.data)
                    with contextlib.suppress(ConnectionError):
                        self.assertFalse(takes_writes(broker.address, b"canary"))
                    self.assertIn(
                        "was removed, moved or replaced", broker.process.communicate(timeout=30)[1]
                    )

    def test_a_connection_that_is_reset_while_it_waits_for_its_own_memory_ends(self):
        with broker_with_canary_topic() as broker:
            with wire.connect(broker.address) as peer:
                peer.sendall(
                    wire.fetch(b"canary", [0], wait_ms=500)
                    + wire.produce(b"no", [b""] * attacks.MANY) * 5
                )
                time.sleep(0.3)
                peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            time.sleep(0.5)
            self.assertEqual(broker.stop()[0], 0)

    def test_changes_of_settings_do_not_pile_up_in_partitions(self):
        with Broker() as broker, Attacker(broker.address, 0) as admin:
            topic = admin.topic(
                [attacks.TINY] * 100, partitions=100, settings=[(b"flush.messages", b"1000000")]
            )
            before = broker.resident_bytes()
            for step in range(100):
                admin.ask(wire.set_config([topic], b"flush.ms", b"%d" % (10**10 - step * 10**6)))
            self.assertLess(broker.resident_bytes() - before, 20 * attacks.MIB)
            long_ratio = (b"min.cleanable.dirty.ratio", b"0.5".ljust(30_000, b"0"))
            self.assertEqual(admin.create(b"other", settings=[long_ratio]), attacks.INVALID_CONFIG)

    def test_refusals_are_logged_at_a_bounded_rate_and_the_rest_is_counted(self):
        with Broker("max.log.lines.per.second=5") as broker:
            begin = time.monotonic()
            with Attacker(broker.address, 1.5) as attacker:
                attacker.flood(b"\x7f\xff\xff\xff", 4, attacks.CLOSED)
            _, log = broker.stop()
            self.assertLessEqual(
                log.count("socket.request.max.bytes"), 5 * (time.monotonic() - begin + 1)
            )
            self.assertIn("lines_left_out=", log)
