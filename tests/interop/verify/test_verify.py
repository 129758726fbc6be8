"""Tests `faultline verify` on real processes: its verdicts, its fault command, Ctrl-C, and that it
leaves nothing behind."""

import json
import pathlib
import re
import shlex
import signal
import subprocess
import tempfile
import unittest

import pytest
from cluster import Cluster

from support.program import FAULTLINE, faultline

pytestmark = pytest.mark.ci


INVALID, USAGE, UNKNOWN, INTERRUPTED = 1, 2, 6, 130
QUICK = (
    "group.initial.rebalance.delay.ms=0",
    "offsets.topic.num.partitions=3",
    "transaction.state.log.num.partitions=3",
)


class VerifyCase(unittest.TestCase):
    def setUp(self):
        self.out = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, status, *words, text_in=None):
        return faultline(*words, input=text_in, status=status)

    def verify(self, status, address, *words):
        return self.call(status, "verify", "-b", address, "--out", self.out, *words)

    def drill(self, status, cluster, script, *words):
        """`script` has the function `node VERB NUMBER`."""
        script = (
            f'node() {{ {shlex.quote(FAULTLINE)} cluster "$@" --dir {cluster.directory}; }}; set '
            f"-e; {script}"
        )
        return self.verify(
            status, cluster.address, "--margin", "200ms", "--fault-command", script, *words
        ).stdout

    def interrupted(self, status, cluster, cue, *words, by=signal.SIGINT):
        """Sends the signal when the progress says `cue`. Returns stdout."""
        command = [FAULTLINE, "verify", "-b", cluster.address, "--out", self.out, *words]
        with subprocess.Popen(
            command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        ) as process:
            self.assertTrue(any(cue in line for line in process.stderr))
            process.send_signal(by)
            told, progress = process.communicate(timeout=120)
        self.assertEqual(process.returncode, status, told + progress)
        return told


class ThreeBrokers(VerifyCase):
    def test_a_rolling_restart_loses_nothing_and_only_the_own_topics_and_groups_are_removed(self):
        with Cluster(3, *QUICK) as cluster:
            self.call(0, "topic", "create", "faultline-verify", "-b", cluster.address)
            script = "echo $FAULTLINE_TOPIC; for n in 1 2 3; do node restart $n; done"
            report = json.loads(
                self.drill(0, cluster, script, "--groups", "--transactions", "--json")
            )
            self.assertEqual(
                (report["verdict"], report["left_behind"], report["fault"]["failure"]),
                ("valid", [], None),
            )
            self.assertGreater(report["impact"]["by_groups"]["records"], 0)
            self.assertIn(report["topic"]["name"], (self.out / "fault.log").read_text())
            self.assertIn('"name":"fault_command"', (self.out / "report.html").read_text())
            self.assertIn(
                ": valid\n", self.call(0, *shlex.split(report["check_command"])[1:]).stdout
            )
            self.assertNotIn(
                "faultline-verify-", self.call(0, "group", "list", "-b", cluster.address).stdout
            )
            topics = self.call(0, "topic", "list", "-b", cluster.address).stdout
            self.assertEqual(re.findall(r"faultline-verify\S*", topics), ["faultline-verify"])

    def test_records_that_only_a_killed_leader_had_are_counted_and_check_counts_the_same(self):
        with Cluster(3) as cluster:
            script = (
                "node pause 2; node pause 3; sleep 0.5; node kill 1; node resume 2; node resume 3"
            )
            told = self.drill(0, cluster, script, "--acks", "1").splitlines()
        self.assertRegex(
            told[0], r"^valid, with loss: \d+ of \d+ acknowledged records are lost \(acks=1\)$"
        )
        again = shlex.split(told[-1])[1:]
        self.assertIn(told[0], self.call(0, *again).stdout)
        self.call(INVALID, *again, "--guarantee", "no-loss")
        self.assertIn("acknowledged records are lost", (self.out / "report.html").read_text())


class OneBroker(VerifyCase):
    def test_ctrl_c_ends_the_load_and_the_command_and_the_verdict_follows(self):
        with Cluster(1) as cluster:
            self.assertRegex(
                self.interrupted(0, cluster, "all clients are running"),
                r"^valid: all \d+ acknowledged records were read",
            )
            told = self.interrupted(
                INTERRUPTED,
                cluster,
                "command starts",
                "--margin",
                "0s",
                "--fault-command",
                "exec sleep 100",
            )
            self.assertIn("and was interrupted", told)
            told = self.interrupted(
                INTERRUPTED,
                cluster,
                "all clients are running",
                "--fault-command",
                "true",
                by=signal.SIGHUP,
            )
            self.assertRegex(told, "^interrupted: .* before the fault command began")
            self.assertTrue((self.out / "report.html").exists())
            self.assertEqual(self.call(0, "topic", "list", "-b", cluster.address).stdout, "")

    def test_a_command_that_fails_and_a_cluster_that_stays_down_are_not_valid(self):
        with Cluster(1) as cluster:
            address = cluster.address
            told = self.drill(UNKNOWN, cluster, "echo no such host; exit 7")
            self.assertRegex(
                told, r"(?s)^unknown: the fault command ended with status 7.*no such host"
            )
            self.assertIn(
                "INVALID_REPLICATION_FACTOR",
                self.verify(UNKNOWN, address, "--replication-factor", 2).stderr,
            )
            told = self.drill(UNKNOWN, cluster, "node kill 1", "--timeout", 400, "--wait", "1s")
            self.assertRegex(told, "^unknown: the final read failed")
        self.assertIn(
            "cannot reach the cluster", self.verify(UNKNOWN, address, "--timeout", 200).stderr
        )
        self.assertTrue((self.out / "report.html").exists())
        self.assertIn("empty", self.verify(USAGE, address, "--fault-command", "").stderr)
        self.assertIn(
            "--acks 0",
            self.verify(USAGE, address, "--acks", "0", "--guarantee", "writes=1s").stderr,
        )
        self.assertIn("--guarantee", self.verify(USAGE, address, "--guarantee", "no-los").stderr)

    def test_what_the_retention_of_the_topic_deletes_is_not_lost(self):
        with Cluster(1, "log.retention.check.interval.ms=100") as cluster:
            for limit in ("retention.ms=500", "retention.bytes=2000"):
                words = "--set", limit, "--set", "segment.bytes=1024", "--duration=2s"
                self.assertIn("no longer began", self.verify(0, cluster.address, *words).stdout)

                # The same deletions are too early under a wider limit.
                history = self.out / "history.jsonl"
                wider = re.sub(r'("retention(_bytes)?":\d+)', r"\g<1>000", history.read_text())
                said = self.call(INVALID, "check", "-", text_in=wider).stdout
                self.assertIn("deleted-early", said)

    def test_a_group_that_stops_working_is_not_valid(self):
        with Cluster(1, *QUICK) as cluster:
            limit = (
                f"{shlex.quote(FAULTLINE)} topic alter -b {cluster.address} $FAULTLINE_TOPIC-copy "
                "--config max.message.bytes="
            )
            # A record of the final read still fits, but the batch of a backlog does not.
            told = self.drill(
                UNKNOWN, cluster, f"{limit}1; sleep 2; {limit}400", "--transactions", "--wait", "3s"
            )
        self.assertRegex(told, "^unknown: ")

    def test_the_limit_of_memory_ends_the_load_and_keep_leaves_the_topic(self):
        with Cluster(1) as cluster:
            done = self.verify(
                UNKNOWN, cluster.address, "--memory", "50K", "--keep", "--rate", 1000
            )
            self.assertRegex(done.stdout, "^unknown: the load ended early")
            self.assertIn(
                "faultline-verify-", self.call(0, "topic", "list", "-b", cluster.address).stdout
            )

    def test_a_user_of_a_secure_cluster_is_told_which_right_is_missing(self):
        with Cluster(1, *QUICK, options=("--secure",)) as cluster:
            address, properties = (
                cluster.address,
                pathlib.Path(cluster.directory, "client.properties"),
            )
            administrator = ("-b", address, "--command-config", properties)
            self.call(0, "user", "set", "drill", *administrator, text_in="secret\n")
            (self.out / "user").write_text(
                properties.read_text() + "sasl.username=drill\nsasl.password=secret\n"
            )
            load = (
                "--command-config",
                self.out / "user",
                "--groups",
                "--transactions",
                "--duration",
                "0s",
            )
            for resource, operations in (
                ("topic", "Create Delete Write Read"),
                ("group", "Read Delete"),
                ("transactional-id", "Write"),
            ):
                denial = resource.upper().replace("-", "_") + "_AUTHORIZATION_FAILED"
                alone = (
                    load
                    if resource == "transactional-id"
                    else [word for word in load if word != "--transactions"]
                )
                self.assertIn(denial, self.verify(UNKNOWN, address, *alone).stderr)
                self.call(
                    0,
                    "acl",
                    "add",
                    *administrator,
                    "--principal",
                    "drill",
                    "--prefixed",
                    f"--{resource}",
                    "faultline-verify",
                    *(f"--operation={operation}" for operation in operations.split()),
                )
            self.assertRegex(self.verify(0, address, *load).stdout, "^valid: ")
            self.assertNotIn(
                "faultline-verify", self.call(0, "topic", "list", *administrator).stdout
            )
