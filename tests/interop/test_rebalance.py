"""Tests `faultline reassign balance | drain | wait` and `faultline unregister` on a real cluster;
the default replication factor."""

import collections
import itertools
import json
import os
import subprocess
import unittest
from pathlib import Path

from cluster import Cluster
from wire import Client

from broker import kcat, wait_until
from support.program import FAULTLINE, faultline

TOPIC, BROKER = 2, 4
NO_LIMIT = str(2**63 - 1)
RECORDS = [os.urandom(500).hex().encode() for _ in range(600)]


class Rebalance(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3))
        self.address = self.cluster.address
        self.client = Client(Client(self.address.split(",")[0]).brokers()[1])
        self.faultline("topic", "create", "orders", "--partitions", "8")
        kcat(
            self,
            "-P",
            "-t",
            "orders",
            "-K:",
            stdin=b"".join(b"%d:%s\n" % record for record in enumerate(RECORDS)),
        )

    def faultline(self, *words, status=0):
        done = faultline(*words, "-b", self.address, status=status)
        return done.stderr if status else done.stdout

    def partitions(self):
        return json.loads(self.faultline("topic", "describe", "orders", "--json"))["partitions"]

    def replicas(self):
        return collections.Counter(
            node for partition in self.partitions() for node in partition["replicas"]
        )

    def throttles(self):
        topic, broker = self.client.describe(TOPIC, "orders"), self.client.describe(BROKER, "1")
        values = [
            settings[f"{side}.replication.throttled.{key}"]["value"]
            for settings, key in ((topic, "replicas"), (broker, "rate"))
            for side in ("leader", "follower")
        ]
        return [value for value in values if value and value != NO_LIMIT]

    def kill(self, node):
        self.cluster.run("kill", str(node))
        wait_until(lambda: node not in self.client.brokers(), f"broker {node} to be fenced")

    def check_records(self):
        self.assertCountEqual(kcat(self, "-C", "-t", "orders", "-e", "-q").split(), RECORDS)

    def test_a_new_broker_gets_its_share_and_then_takes_the_place_of_a_dead_one(self):
        self.cluster.run("add")
        self.assertIn("replicas to copy: 6,", self.faultline("reassign", "balance"))
        self.assertEqual(self.replicas(), {1: 8, 2: 8, 3: 8})
        self.faultline("reassign", "balance", "--execute")
        wait_until(lambda: self.replicas() == {1: 6, 2: 6, 3: 6, 4: 6}, "an even load")
        wait_until(
            lambda: sorted(one["leader"] for one in self.partitions()) == [1, 1, 2, 2, 3, 3, 4, 4],
            "even leaders",
        )
        wait_until(lambda: not self.throttles(), "the throttles to go")
        self.assertEqual(
            json.loads(self.faultline("reassign", "balance", "--json"))["partitions"], []
        )

        self.assertIn("is alive", self.faultline("unregister", "3", status=1))
        self.kill(3)
        self.assertIn("reassign drain 3", self.faultline("reassign", "balance", status=1))
        self.assertIn("holds 6 replicas", self.faultline("unregister", "3", status=1))
        self.faultline("reassign", "drain", "3", "--execute")
        self.assertEqual(
            self.faultline("unregister", "3"),
            "broker 3 is unregistered\nnode 3 is no longer a voter\n",
        )
        self.assertEqual(self.replicas(), {1: 8, 2: 8, 4: 8})
        logs = "".join(log.read_text() for log in Path(self.cluster.directory).glob("node-*/log"))
        for event in ("leaders_elected", "broker_unregistered", "voter_removed"):
            self.assertIn(f"admin.{event} principal=User:ANONYMOUS ", logs)
        self.check_records()

    def test_the_throttle_holds_moves_back_and_wait_cleans_up_after_a_command_that_was_killed(self):
        self.cluster.run("add")
        line = [
            FAULTLINE,
            "reassign",
            "drain",
            "2",
            "--execute",
            "--throttle",
            "1",
            "-b",
            self.address,
        ]
        # more than one fetch takes
        kcat(self, "-P", "-t", "orders", "-p", "0", stdin=(b"x" * 500_000 + b"\n") * 8)
        with subprocess.Popen(
            line, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True
        ) as drain:
            self.assertIn("broker 2 is cordoned", drain.stderr.readline())
            progress = drain.stderr.readline()
            drain.kill()
        self.assertRegex(progress, r"^[0-7] of 8 partitions done")
        self.assertEqual(len(self.throttles()), 4)
        self.assertIn("reassign wait", self.faultline("reassign", "balance", status=1))
        for node in "1234":
            self.faultline(
                "config",
                "set",
                "broker",
                node,
                *(
                    f"{side}.replication.throttled.rate=1000000000"
                    for side in ("leader", "follower")
                ),
            )
        self.faultline("reassign", "wait")
        wait_until(
            lambda: not self.throttles() and self.replicas() == {1: 8, 3: 8, 4: 8},
            "the end of the moves",
        )

        # The drained broker stays empty until its cordon is removed.
        self.faultline("topic", "grow", "orders", "12")
        wait_until(lambda: self.replicas() == {1: 12, 3: 12, 4: 12}, "the new partitions")
        self.assertIn("replicas to copy: 0,", self.faultline("reassign", "balance"))
        self.faultline("config", "unset", "broker", "2", "cordoned.log.dirs")
        self.assertIn("replicas to copy: 9,", self.faultline("reassign", "balance"))

        # A list of all directories reaches the controller in a heartbeat.
        cordon = ("config", "set", "broker", "1")
        self.assertIn("/typo", self.faultline(*cordon, "cordoned.log.dirs=/typo", status=1))
        paths = self.client.describe(BROKER, "1")["log.dirs"]["value"]
        self.faultline(*cordon, f"cordoned.log.dirs={paths}")
        names = (f"new-{number}" for number in itertools.count())
        wait_until(lambda: self.client.create(next(names), replicas=[1]) != 0, "the cordon")

    def test_a_cluster_shrinks_to_two_brokers_and_new_topics_follow(self):
        wait_until(lambda: self.client.topic("on-demand", create=True)["partitions"], "the topic")
        self.assertCountEqual(self.client.partition("on-demand")["replicas"], [1, 2, 3])
        self.kill(3)
        self.assertIn("--shrink", self.faultline("reassign", "drain", "3", status=1))
        self.faultline("unregister", "3", "--force")
        self.faultline("reassign", "drain", "3", "--shrink", "--execute")
        wait_until(lambda: self.replicas() == {1: 8, 2: 8}, "two replicas each")
        self.faultline("topic", "create", "later")
        wait_until(lambda: self.client.topic("later")["partitions"], "the new topic")
        self.assertCountEqual(self.client.partition("later")["replicas"], [1, 2])
        self.check_records()
