"""Tests a rehearsal of a restore, copies of a node, and moves to new addresses with real servers:
docs/guides/servers/operate.md.
"""

import json
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import unittest

import pytest
from cluster import Cluster
from histories.test_histories import faultline
from scraping import eventually, get

from support.program import FAULTLINE

pytestmark = pytest.mark.ci


NODES = (1, 2, 3)


def reserve_port(test):
    """A port that a server can bind, and that the kernel gives to no connection during `test`."""
    reservation = test.enterContext(socket.socket())
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    return str(reservation.getsockname()[1])


def take_over(port):
    """Listens on the port of a killed server. With io_uring, the kernel releases that port some
    milliseconds after the process has ended."""
    address = ("127.0.0.1", int(port))
    return eventually(f"port {port} to be released", lambda: socket.create_server(address))


class Site:
    """The servers of one cluster, each with a directory and a settings file."""

    def __init__(self, test, home, nodes):
        self.test, self.home, self.nodes, self.processes = test, home, nodes, {}
        test.addCleanup(lambda: self.kill(*self.processes))

    def copy(self, moved=NODES):
        """Copies all files, and changes the addresses of the `moved` nodes in them."""
        home = pathlib.Path(tempfile.mkdtemp(prefix="faultline-copy-"))
        self.test.addCleanup(shutil.rmtree, home)
        ignored = shutil.ignore_patterns("reserve")
        shutil.copytree(self.home, home, dirs_exist_ok=True, ignore=ignored)

        old = sorted({port for node in moved for port in self.ports(node)})
        new = {port: reserve_port(self.test) for port in old}

        def changed(text):
            text = text.replace(str(self.home), str(home))
            return re.sub(r"(?<=[:;=])\d{4,5}\b", lambda port: new.get(port[0], port[0]), text)

        copy = Site(self.test, home, json.loads(changed(json.dumps(self.nodes))))
        for node in NODES:
            (home / f"node-{node}" / "log").write_text("")
            copy.settings(node).write_text(changed(self.settings(node).read_text()))
        return copy

    def settings(self, node):
        return self.home / f"node-{node}" / self.test.SETTINGS

    def data(self, node):
        return self.home / f"node-{node}" / "data"

    def log(self, node):
        return (self.home / f"node-{node}" / "log").read_text()

    def quorum_address(self, node):
        pattern = rf"(?:controller\.listeners|server\.{node})=([\d.]+:\d+)"
        return re.search(pattern, self.settings(node).read_text())[1]

    def ports(self, node):
        own = self.nodes[str(node)]
        addresses = (own["address"], own["metrics"], self.quorum_address(node))
        return [address.split(":")[1] for address in addresses]

    def address(self, *nodes):
        return ",".join(self.nodes[str(node)]["address"] for node in nodes or NODES)

    def ready(self, node):
        return get(self.nodes[str(node)]["metrics"], "/ready")

    def launch(self, *nodes):
        for node in nodes:
            command = [
                self.test.COMMAND,
                "--data",
                self.data(node),
                "--config",
                self.settings(node),
            ]
            with open(self.home / f"node-{node}" / "log", "a") as log:
                self.processes[node] = subprocess.Popen(
                    [FAULTLINE, *command], stdout=log, stderr=log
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

    def problems(self, *nodes):
        done = faultline(
            "health", self.test.HEALTH, self.address(*nodes), "--json", "--timeout", 1500
        )
        health = json.loads(done.stdout)
        return {problem["id"] for problem in health.get("problems", [{"id": "unknown"}])}

    def wait_until_healthy(self):
        eventually("health", lambda: not self.problems())


class Identities:
    def setUp(self):
        cluster = Cluster(3)
        self.addCleanup(cluster.__exit__)
        cluster.run("up", *self.UP)
        nodes = {str(node["node"]): node for node in cluster.status["nodes"]}
        self.live = Site(self, pathlib.Path(cluster.directory), nodes)
        self.write(self.live, "first")
        cluster.run("down")

    def succeed(self, *arguments):
        done = faultline(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_a_rehearsal_and_the_live_cluster_do_not_notice_each_other(self):
        rehearsal = self.live.copy()
        self.live.start(*NODES)
        self.write(self.live, "live")
        self.restore(rehearsal)
        rehearsal.wait_until_healthy()
        self.write(rehearsal, "rehearsed")

        self.assertEqual(self.names(rehearsal), {"first", "rehearsed"})
        self.assertEqual(self.names(self.live), {"first", "live"})
        self.live.wait_until_healthy()
        for node in NODES:
            self.assertNotRegex(
                self.live.log(node), r"quorum\.(other_history|\w*refused|\w*copied)"
            )

    def test_all_nodes_move_and_never_dial_their_old_addresses(self):
        # The directories are those of running nodes, so the metadata still have live brokers.
        self.live.start(*NODES)
        self.live.wait_until_healthy()
        self.live.kill(*NODES)
        moved = self.live.copy()
        ports = [port for node in NODES for port in self.live.ports(node)]
        old = [self.enterContext(take_over(port)) for port in ports]

        moved.start(1, 2)
        moved.start(3)
        moved.wait_until_healthy()
        self.assertEqual(self.names(moved), {"first"})
        for listener in old:
            listener.setblocking(False)
            self.assertRaises(BlockingIOError, listener.accept)

    def test_a_copy_is_refused_until_its_move_is_confirmed(self):
        copy = self.live.copy(moved=[3])
        self.live.start(*NODES)
        copy.launch(3)
        eventually("the reason in /ready", lambda: "which already runs" in copy.ready(3)[1])
        eventually("the original's log", lambda: "quorum.identity_copied" in self.live.log(3))
        eventually("the problem", lambda: "second_process" in self.live.problems())

        self.live.kill(3)
        eventually("the problem", lambda: "unconfirmed_move" in self.live.problems(1, 2))
        self.assertEqual(copy.ready(3)[0], 503)
        self.confirm_move(copy)
        copy.wait_until_healthy()


class Brokers(Identities, unittest.TestCase):
    UP = ("--brokers", "3")
    COMMAND, SETTINGS, HEALTH = "broker", "server.properties", "-b"

    def write(self, site, name):
        self.succeed("topic", "create", name, "-b", site.address())

    def names(self, site):
        listed = self.succeed("topic", "list", "-b", site.address())
        return {row.split()[0] for row in listed.splitlines()}

    def restore(self, site):
        site.start(*NODES)

    def confirm_move(self, copy):
        self.assertIn("faultline quorum move", copy.ready(3)[1])
        move = ("quorum", "move", 3, "-b", self.live.address(1, 2), "--listener")
        refused = faultline(*move, f"127.0.0.1:{reserve_port(self)}")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("node 3 does not answer at", refused.stderr)
        self.succeed(*move, copy.quorum_address(3))

    def test_health_reports_a_copy_that_advertises_a_live_broker(self):
        rehearsal = self.live.copy()
        with open(rehearsal.settings(3), "a") as settings:
            settings.write(f"advertised.listeners=PLAINTEXT://{self.live.address(3)}\n")
        self.live.start(*NODES)
        rehearsal.launch(*NODES)
        eventually("the problem", lambda: "wrong_advertised_address" in rehearsal.problems(1, 2))
        self.assertIn("another process, with the node id 3", rehearsal.ready(3)[1])

    def test_health_reads_the_settings_of_the_next_start(self):
        self.live.start(*NODES)
        settings = self.live.settings(3)
        running = settings.read_text()
        settings.write_text(re.sub(r"controller\.quorum\.bootstrap\.servers=.*\n", "", running))
        eventually("the problem", lambda: "no_quorum_in_settings" in self.live.problems())
        settings.write_text(running + "broker.session.timeout.ms=100\n")
        eventually("the problem", lambda: "unusable_settings" in self.live.problems())
        settings.write_text(running)
        self.live.wait_until_healthy()

    def test_a_new_disk_is_not_ready_until_it_votes(self):
        self.live.start(1, 2)
        key = (self.live.data(3) / "cluster.key").rename(self.live.home / "key")
        shutil.rmtree(self.live.data(3))
        self.live.data(3).mkdir()
        self.succeed("key", "install", key, "--data", self.live.data(3))
        self.live.launch(3)
        eventually("the reason in /ready", lambda: "does not vote yet" in self.live.ready(3)[1])
        self.assertIn("lagging_voter", self.live.problems())

        self.succeed("quorum", "remove", 3, "-b", self.live.address())
        self.assertIn("two_voters", self.live.problems())
        add = ("quorum", "add", 3, "-b", self.live.address(), "--listener")
        for wrong in (self.live.quorum_address(2), self.live.address(3)):
            self.assertIn("node 3 does not answer at", faultline(*add, wrong).stderr)
        wildcard = self.live.quorum_address(3).replace("127.0.0.1", "0.0.0.0")
        self.assertIn("names no machine", faultline(*add, wildcard).stderr)
        self.succeed(*add, self.live.quorum_address(3))
        # The lost disk may have had a partition's only replica.
        eventually("health", lambda: self.live.problems() <= {"recent_unclean_election"})


class ZooKeeper(Identities, unittest.TestCase):
    UP = ("--zookeeper", "3")
    COMMAND, SETTINGS, HEALTH = "zookeeper", "zoo.cfg", "--zookeeper"

    def write(self, site, name):
        self.succeed("znode", "create", f"/{name}", "-s", site.address())

    def names(self, site):
        listed = self.succeed("znode", "ls", "-s", site.address())
        return {row.split()[0][1:] for row in listed.splitlines()[1:]} - {"zookeeper"}

    def restore(self, site):
        self.succeed("recover", "--data", site.data(1), "--yes")
        for node in (2, 3):
            shutil.rmtree(site.data(node) / "quorum")
            for identity in site.data(node).glob("identity*"):
                identity.unlink()
        site.start(1)
        site.start(2, 3)

    def confirm_move(self, copy):
        for node in (1, 2):
            self.live.kill(node)
            settings = copy.settings(node).read_text().replace(str(copy.home), str(self.live.home))
            self.live.settings(node).write_text(settings)
            self.live.start(node)
