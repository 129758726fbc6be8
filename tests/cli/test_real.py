"""Tests `run --real`, and the network faults of `cluster`.

No test measures a time. A fault is known to have hit by what the servers did about it."""

import json
import os
import pathlib
import signal
import socket
import subprocess
import time

import pytest

from support.program import FAULTLINE, InFolder

CLUSTER = """
duration = "6s"
cluster = { brokers = 3, config = { "min.insync.replicas" = 2 } }
topic = [{ name = "orders" }]
producer = [{ name = "writer" }]
consumer = [{ name = "reader" }]
"""


def fault(kind, **keys):
    keys = {"at": "500ms", "node": "leader of orders-0", **keys}
    lines = "".join(f'{key.rstrip("_")} = "{value}"\n' for key, value in keys.items())
    return f'[[fault]]\nkind = "{kind}"\n{lines}'


def eventually(condition, seconds=60):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, "waited in vain"
        time.sleep(0.05)
    return result


def page_data(report):
    page = pathlib.Path(report).read_text()
    return json.loads(page.split('id="diagram-data">')[1].split("</script>")[0])


class Case(InFolder):
    def setUp(self):
        super().setUp()
        self.scratch = self.folder / "scratch"
        self.scratch.mkdir()
        # Each process of the test inherits this variable, and is recognised by it.
        self.variables = {**os.environ, "TMPDIR": str(self.scratch)}

    def call(self, status, *words, **options):
        return super().call(status, *words, env=self.variables, **options)

    def processes(self):
        """The arguments of each living process of this test, by its id."""
        found = {}
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                if f"TMPDIR={self.scratch}\0".encode() in (process / "environ").read_bytes():
                    found[int(process.name)] = (process / "cmdline").read_text().split("\0")
            except OSError:
                pass
        return found


class Run(Case):
    def tearDown(self):
        self.assertEqual(self.processes(), {})
        self.assertEqual(list(self.scratch.iterdir()), [])

    def run_real(self, text, *words, status=0):
        (self.folder / "s.toml").write_text(text)
        ran = self.call(status, "run", "s.toml", "--real", "--json", "--out", "out", *words)
        return json.loads(ran.stdout)

    def leaders(self):
        (log,) = page_data(self.folder / "out/s-real-seed-1/report.html")["logs"]
        return [one["leader"] for one in log["leaders"]["items"] if one["at"] < 6]

    def run_with_server(self, script, status):
        server = self.folder / "server"
        server.write_text(f'#!/bin/sh\n[ "$1" = broker ] || exec "{FAULTLINE}" "$@"\n{script}\n')
        server.chmod(0o700)
        self.variables["FAULTLINE_REAL_SERVER"] = str(server)
        text = 'duration = "200ms"\ncluster = { brokers = 1 }\ntopic = [{ name = "orders" }]\n'
        return self.run_real(text + 'producer = [{ name = "writer" }]\n', status=status)

    @pytest.mark.ci
    def test_a_server_that_prints_nothing_is_ready_by_its_notification(self):
        result = self.run_with_server(f'exec "{FAULTLINE}" "$@" >/dev/null', status=0)
        self.assertGreater(result["impact"]["acks_all"]["records"], 0)

    def test_acks_1_loses_records_in_both_worlds(self):
        for world in ((), ("--real",)):
            ran = self.call(0, "run", "acks-1-loss", "--json", "--out", "out", *world)
            impact = json.loads(ran.stdout)["impact"]
            self.assertGreater(impact["acks_1"]["lost"], 0, world)
            self.assertEqual(impact["acks_all"]["lost"], 0, world)

        self.assertRegex(ran.stderr, "does not replay")
        self.assertRegex(ran.stderr, "not checked +invariants")
        self.assertRegex(ran.stderr, "Why lost-acks-1:\n.*broker-")
        report = self.folder / "out/acks-1-loss-real-seed-1"
        self.assertIn("this run does not replay", (report / "report.html").read_text())
        self.assertIn(" ready on ", (report / "logs/broker-0.log").read_text())
        self.call(0, "check", report / "history.jsonl")

        before = (report / "report.html").read_bytes()
        self.assertIn("does not replay", self.call(0, "why", report, "--budget", "0s").stderr)
        self.assertEqual((report / "report.html").read_bytes(), before)

    @pytest.mark.nightly
    def test_each_fault_that_silences_the_leader_causes_an_election(self):
        for kind, keys in (
            ("kill", {"restart_after": "4s"}),
            ("stop", {"restart_after": "4s"}),
            ("pause", {"for_": "4s"}),
            ("one_way_partition", {"for_": "4s", "peer": "servers"}),
        ):
            with self.subTest(kind):
                self.run_real(CLUSTER + fault(kind, **keys))
                self.assertGreater(len(set(self.leaders()) - {""}), 1)

    @pytest.mark.nightly
    def test_a_delay_and_a_broken_connection_reach_the_traffic_between_servers(self):
        text = CLUSTER + fault("delay", latency="100ms", for_="2s", peer="servers")
        self.run_real(text + fault("reset", at="4s"))
        run = page_data(self.folder / "out/s-real-seed-1/report.html")
        lines = (self.folder / "out/s-real-seed-1/history.jsonl").read_text().splitlines()
        sends = {}
        for event in map(json.loads, lines):
            if event.get("f") == "send":
                sends.setdefault(event["op"], []).append(event["time"] / 1e9)
        delayed = [times for times in sends.values() if 0.6 < times[0] < 2.2]
        self.assertTrue(delayed and all(end - begin >= 0.1 for begin, end in delayed), delayed)
        self.assertIn("reset", [fault["name"] for fault in run["faults"]["items"]])

    @pytest.mark.nightly
    def test_zookeeper_elects_another_leader_and_stays_linearizable(self):
        self.call(0, "run", "zookeeper/isolated-leader", "--real", "--out", "out")
        run = page_data(self.folder / "out/isolated-leader-real-seed-1/report.html")
        self.assertFalse({message["kind"] for message in run["messages"]["items"]} & {"Unreadable"})
        (log,) = run["logs"]
        during_cut = {one["leader"] for one in log["leaders"]["items"] if one["at"] < 4} - {""}
        self.assertGreater(len(during_cut), 1)

    @pytest.mark.nightly
    def test_what_retention_deletes_is_no_loss(self):
        limits = 'config = { "segment.bytes" = 4096, "retention.bytes" = 8192 }'
        text = CLUSTER.replace("6s", "3s").replace('"orders" }', f'"orders", {limits} }}')
        text = text.replace('consumer = [{ name = "reader" }]', "")
        result = self.run_real(text, "--set", "cluster.config.log.retention.check.interval.ms=200")
        impact = result["impact"]["acks_all"]
        self.assertEqual(impact["lost"], 0)
        self.assertGreater(impact["unknown"], 0)  # Retention deleted them before the final read.

    @pytest.mark.nightly
    def test_a_server_that_dies_while_it_is_paused_is_a_finding(self):
        command, paused = self.start_paused_run(fault("kill", at="3s", node="broker-0"), "4s")
        os.kill(paused, signal.SIGKILL)
        self.assertIn("broker-0 failed: it got signal 9", command.stdout.read())
        self.assertEqual(command.wait(), 3)

    @pytest.mark.nightly
    def test_what_needs_the_simulator_is_refused_by_name_or_left_out(self):
        text = CLUSTER.replace("6s", "1s") + fault("kill") + fault("power_loss")
        text += fault("pause", node="actor", when="log_truncated") + fault("bit_rot")
        (self.folder / "s.toml").write_text(text)
        said = self.call(2, "run", "s.toml", "--real").stderr
        self.assertRegex(said, "power_loss, pause at the probe log_truncated, bit_rot")
        self.assertIn("--skip-unsupported", said)

        result = self.run_real(text, "--skip-unsupported")
        self.assertRegex(result["conditions"]["left out"], "power_loss.*bit_rot")
        for name, reason in (
            ("kip-101", "known bug"),
            ("disk/power-loss", "all of its faults"),
            ("zookeeper/hunt/scripts", "workloads need the simulator"),
        ):
            self.assertIn(reason, self.call(2, "run", name, "--real", "--skip-unsupported").stderr)
        self.call(2, "run", "s.toml", "--real", "--shrink")

    def start_paused_run(self, more="", duration="100s"):
        """Returns the command, and the process of the broker that it has paused."""
        text = CLUSTER.replace("6s", duration) + fault(
            "pause", at="0s", node="broker-0", for_="90s"
        )
        text += more
        (self.folder / "s.toml").write_text(text)
        command = subprocess.Popen(
            [FAULTLINE, "run", "s.toml", "--real"],
            cwd=self.folder,
            env=self.variables,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )
        self.addCleanup(command.stdout.close)

        def paused_broker():
            for process, words in self.processes().items():
                if (
                    "broker" in words
                    and ") T " in pathlib.Path(f"/proc/{process}/stat").read_text()
                ):
                    return process

        return command, eventually(paused_broker)

    @pytest.mark.ci
    def test_ctrl_c_leaves_nothing_behind(self):
        command, _ = self.start_paused_run()
        os.killpg(command.pid, signal.SIGINT)
        self.assertEqual(command.wait(60), 130)

    @pytest.mark.nightly
    def test_neither_does_sigkill(self):
        command, _ = self.start_paused_run()
        command.kill()
        command.wait()
        eventually(lambda: not self.processes())


class Cluster(Case):
    def cluster(self, *words, status=0):
        return self.call(status, "cluster", *words, "--dir", "c")

    def up(self, *words):
        self.addCleanup(lambda: self.assertEqual(self.processes(), {}))
        self.addCleanup(self.cluster, "down")
        return self.cluster("up", *words).stdout.split()[0]

    def status(self):
        return json.loads(self.cluster("status", "--json").stdout)

    def node_that(self, key, value):
        return next((node for node in self.status()["nodes"] if node[key] == value), None)

    @pytest.mark.nightly
    def test_the_first_partition_moves_brokers_behind_the_proxy_and_deposes_the_leader(self):
        bootstrap = self.up("--set", "broker.session.timeout.ms=3000")
        self.call(0, "topic", "create", "t", "--replication-factor", 3, "-b", bootstrap)
        self.assertIn("restarted once", self.cluster("delay", "1", "1ms").stderr)
        self.assertEqual(self.status()["bootstrap"], bootstrap)
        self.cluster("heal")

        old = eventually(lambda: self.node_that("leads", 1))["node"]
        said = self.cluster("partition", old, "--peer", "servers")
        self.assertEqual(said.stderr, "")
        self.assertEqual(self.status()["faults"], [said.stdout.strip()])
        eventually(lambda: (self.node_that("leads", 1) or {"node": old})["node"] != old)

        self.assertIn("serves", self.cluster("restart", old % 3 + 1).stdout)
        self.assertIn("partition may keep", self.cluster("restart", old).stdout)
        self.assertFalse(self.node_that("node", old)["serves"])
        self.assertIn("ended: partition", self.cluster("heal").stdout)
        eventually(lambda: self.node_that("node", old)["serves"])

    @pytest.mark.ci
    def test_clients_of_zookeeper_are_cut_off_delayed_and_healed(self):
        host, port = self.up("--zookeeper", 3, "--proxy").split(",")[0].split(":")

        def ask(timeout):
            with socket.create_connection((host, int(port)), timeout) as connection:
                connection.sendall(b"ruok")
                return connection.recv(4)

        self.cluster("partition", 1, "--peer", "clients")
        self.assertRaises(TimeoutError, ask, 1)
        self.cluster("heal")
        self.assertEqual(ask(60), b"imok")

        self.cluster("delay", 1, "200ms", "--peer", "clients")
        began = time.monotonic()
        self.assertEqual(ask(60), b"imok")
        self.assertGreater(time.monotonic() - began, 0.4)
        self.cluster("heal")

        old = eventually(lambda: self.node_that("mode", "leader"))["node"]
        self.cluster("partition", old)
        eventually(lambda: (self.node_that("mode", "leader") or {"node": old})["node"] != old)
        self.assertIn("there is no node 9", self.cluster("partition", 9, status=2).stderr)
        self.assertIn("is empty", self.cluster("partition", 1, "--peer", 1, status=2).stderr)
