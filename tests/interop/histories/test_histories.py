"""Tests two histories in one cluster or ensemble, the recovery from one survivor, and backups:
docs/guides/servers/recover.md.
"""

import contextlib
import functools
import json
import pathlib
import shutil
import struct
import subprocess
import unittest

import pytest
import wire
from cluster import Cluster
from scraping import TIMEOUT, Scrape, eventually, get

from support import program
from support.program import ANY_STATUS, FAULTLINE

pytestmark = pytest.mark.ci


NODES = (1, 2, 3)


faultline = functools.partial(program.faultline, status=ANY_STATUS, timeout=TIMEOUT)


class Histories:
    """`cluster up` makes the files. The tests start the processes themselves, because some are
    never to become ready."""

    def setUp(self):
        cluster = Cluster(3)
        self.addCleanup(cluster.__exit__)
        cluster.run("up", *self.UP)
        self.home = pathlib.Path(cluster.directory)
        self.nodes = {node["node"]: node for node in cluster.status["nodes"]}
        self.write("first")
        self.prepare()
        cluster.run("down")
        self.processes = {}
        self.addCleanup(lambda: self.kill(*self.processes))

    def prepare(self):
        """Takes down what the test needs of the running servers."""

    def check_recovered(self):
        """Checks the recovered server while it is the only voter."""

    def data(self, node):
        return self.home / f"node-{node}" / "data"

    def log(self, node):
        return (self.home / f"node-{node}" / "log").read_text()

    def address(self, *nodes):
        return ",".join(self.nodes[node]["address"] for node in nodes or NODES)

    def ready(self, node):
        return get(self.nodes[node]["metrics"], "/ready")

    def launch(self, *nodes):
        for node in nodes:
            with open(self.home / f"node-{node}" / "log", "a") as log:
                self.processes[node] = subprocess.Popen(
                    [FAULTLINE, *self.command(node)], stdout=log, stderr=log
                )

    def start(self, *nodes):
        self.launch(*nodes)
        for node in nodes:
            eventually(f"server {node} to be ready", lambda: self.ready(node)[0] == 200)

    def kill(self, *nodes):
        for node in nodes:
            self.processes[node].kill()
        for node in nodes:
            self.processes.pop(node).wait()

    def empty(self, node):
        shutil.rmtree(self.data(node))
        self.data(node).mkdir()
        self.install(node)

    def back_up(self, node):
        shutil.copytree(
            self.data(node), self.home / f"backup-{node}", ignore=shutil.ignore_patterns("reserve")
        )

    def restore(self, node):
        shutil.rmtree(self.data(node))
        shutil.copytree(self.home / f"backup-{node}", self.data(node))

    def problems(self, *nodes):
        done = faultline("health", self.HEALTH, self.address(*nodes), "--json", "--timeout", 1500)
        return {problem["id"] for problem in json.loads(done.stdout).get("problems", ())}

    def assert_is_left_out(self, node):
        log_before = (self.data(node) / "quorum" / "log").read_bytes()
        self.launch(node)
        eventually("the reason in /ready", lambda: "is left out" in self.ready(node)[1])
        self.assertEqual(self.ready(node)[0], 503)
        self.assertIn("faultline recover", self.ready(node)[1])
        self.assertIn("quorum.left_out", self.log(node))
        self.assertEqual(Scrape(self.nodes[node]["metrics"]).sum("faultline_quorum_left_out"), 1)
        for other in set(NODES) - {node}:
            eventually(
                "the metric",
                lambda: Scrape(self.nodes[other]["metrics"]).sum(
                    "faultline_quorum_other_history_nodes"
                ),
            )
            self.assertEqual(self.ready(other)[0], 200)
        self.assertIn("other_history", self.problems())
        self.assertIn("other_history", self.problems(node))
        self.assertIsNone(self.names(node, timeout_ms=500))
        self.assertEqual((self.data(node) / "quorum" / "log").read_bytes(), log_before)

    def recover(self, node):
        refused = faultline("recover", "--data", self.data(node))
        self.assertEqual(refused.returncode, 1, refused.stderr)
        self.assertIn("may be lost", refused.stdout)
        self.assertEqual(faultline("recover", "--data", self.data(node), "--yes").returncode, 0)

    def test_a_survivor_is_left_out_of_a_second_founding_and_its_history_can_be_recovered(self):
        for node in (1, 2):
            self.format_again(node)
        self.start(1, 2)
        for number in range(12):
            self.write(f"new-{number}", 1, 2)
        self.assert_is_left_out(3)
        self.assertEqual(faultline("recover", "--data", self.data(3), "--yes").returncode, 2)

        self.kill(*NODES)
        self.recover(3)
        for node in (1, 2):
            self.empty(node)
        self.start(3)
        self.start(1, 2)
        self.check_recovered()
        self.make_voters(1, 2)
        self.assertEqual([self.names(node) for node in NODES], [{"first"}] * 3)
        # `down` stops the brokers at once. If the survivor was not the last to leave the ISR, the
        # replica that had all records is now empty, and `health` rightly reports that election.
        eventually("health", lambda: self.problems() <= {"recent_unclean_election"})

        self.kill(3)
        self.write("after", 1, 2)

    def test_a_survivor_is_left_out_of_a_restored_majority_and_joins_when_it_is_empty(self):
        for node in (1, 2):
            self.back_up(node)
        self.start(*NODES)
        self.write("lost")
        eventually("the write on the survivor", lambda: "lost" in (self.names(3) or ()))
        self.kill(*NODES)

        for node in (1, 2):
            self.restore(node)
        self.start(1, 2)
        self.write("second", 1, 2)
        self.assert_is_left_out(3)

        self.kill(3)
        self.empty(3)
        self.launch(3)  # A broker on a new directory is not ready until it is made a voter.
        eventually("the topics or znodes", lambda: self.names(3) == {"first", "second"})
        eventually("the end of the problem", lambda: "other_history" not in self.problems())


class Brokers(Histories, unittest.TestCase):
    UP = ("--brokers", "3")
    HEALTH = "-b"

    def setting(self, node, key):
        lines = (self.home / f"node-{node}" / "server.properties").read_text().splitlines()
        return dict(line.split("=", 1) for line in lines if "=" in line)[key]

    def command(self, node):
        return [
            "broker",
            "--data",
            self.data(node),
            "--config",
            self.home / f"node-{node}" / "server.properties",
        ]

    def install(self, node):
        self.assertEqual(
            faultline(
                "key", "install", self.home / "cluster.key", "--data", self.data(node)
            ).returncode,
            0,
        )

    def prepare(self):
        def directory(node):
            return (
                (self.data(node) / "meta.properties")
                .read_text()
                .split("directory.id=")[1]
                .split()[0]
            )

        self.voters = ",".join(
            f"{node}@{self.setting(node, 'controller.listeners')}:{directory(node)}"
            for node in NODES
        )

    def format_again(self, node):
        shutil.rmtree(self.data(node))
        cluster_id = self.setting(node, "cluster.id")
        done = faultline(
            "format",
            "--data",
            self.data(node),
            "--node-id",
            node,
            f"--cluster-id={cluster_id}",
            "--initial-voters",
            self.voters,
            "--key",
            self.home / "cluster.key",
        )
        self.assertEqual(done.returncode, 0, done.stderr)

    def write(self, name, *nodes):
        done = faultline(
            "topic",
            "create",
            name,
            "-b",
            self.address(*nodes),
            "--replication-factor",
            len(nodes or NODES),
        )
        self.assertEqual(done.returncode, 0, done.stderr)

    def names(self, node, timeout_ms=10000):
        done = faultline("topic", "list", "-b", self.address(node), "--timeout", timeout_ms)
        return (
            {row.split()[0] for row in done.stdout.splitlines()} if done.returncode == 0 else None
        )

    def check_recovered(self):
        self.assertIn("sole_voter", self.problems())
        with contextlib.closing(wire.Connection(self.address(3))) as connection:
            (producer_id,) = struct.unpack_from(">q", connection.ask(wire.INIT_PRODUCER_ID), 6)
        self.assertGreaterEqual(producer_id, 10**9)

    def make_voters(self, *nodes):
        for node in nodes:
            listener = self.setting(node, "controller.listeners")
            done = faultline("quorum", "add", node, "--listener", listener, "-b", self.address())
            self.assertEqual(done.returncode, 0, done.stderr)


class ZooKeeper(Histories, unittest.TestCase):
    UP = ("--zookeeper", "3")
    HEALTH = "--zookeeper"

    def command(self, node):
        return [
            "zookeeper",
            "--data",
            self.data(node),
            "--config",
            self.home / f"node-{node}" / "zoo.cfg",
        ]

    def install(self, node):
        (self.data(node) / "myid").write_text(f"{node}\n")
        self.assertEqual(
            faultline(
                "key", "install", self.home / "cluster.key", "--data", self.data(node)
            ).returncode,
            0,
        )

    def format_again(self, node):
        self.empty(node)

    def write(self, name, *nodes):
        done = faultline("znode", "create", f"/{name}", "-s", self.address(*nodes))
        self.assertEqual(done.returncode, 0, done.stderr)

    def names(self, node, timeout_ms=10000):
        done = faultline("znode", "ls", "-s", self.address(node), "--timeout", timeout_ms)
        return (
            {row.split()[0][1:] for row in done.stdout.splitlines()[1:]} - {"zookeeper"}
            if done.returncode == 0
            else None
        )

    def make_voters(self, *_):
        eventually(
            "three voters",
            lambda: (
                Scrape(*(node["metrics"] for node in self.nodes.values())).sum("quorum_size") == 3
            ),
        )

    def test_a_recovered_server_does_not_take_over_an_idle_majority(self):
        self.start(*NODES)
        leader = int(Scrape(self.nodes[1]["metrics"]).sum("faultline_zookeeper_leader"))
        follower = leader % 3 + 1
        self.kill(follower)
        self.recover(follower)
        self.launch(follower)
        eventually("the reason in /ready", lambda: "is left out" in self.ready(follower)[1])
        self.assertEqual(Scrape(self.nodes[leader]["metrics"]).sum("quorum_size"), 3)

    def test_health_notices_a_server_of_another_ensemble(self):
        self.start(*NODES)
        other = Cluster(1)
        self.addCleanup(other.__exit__)
        other.run("up", "--zookeeper", "1")
        done = faultline(
            "health", "--zookeeper", f"{self.address()},{other.status['nodes'][0]['address']}"
        )
        self.assertIn("belong to different ensembles", done.stdout)

    def test_the_backup_of_one_server_restores_the_ensemble(self):
        self.start(*NODES)
        self.kill(2)
        self.back_up(2)
        self.start(2)
        self.write("later")

        self.kill(*NODES)
        self.restore(2)
        self.recover(2)
        for node in (1, 3):
            self.empty(node)
        self.start(2)
        self.start(1, 3)
        self.make_voters()
        self.assertEqual([self.names(node) for node in NODES], [{"first"}] * 3)
