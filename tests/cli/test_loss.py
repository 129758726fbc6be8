"""Tests that the program never shows a green result when records were lost, and that Ctrl-C keeps
what a campaign has found."""

import json
import os
import pathlib
import re
import signal
import subprocess
import time
from xml.etree import ElementTree

from support.program import FAULTLINE, InFolder

CLUSTER = """
duration = "2s"
cluster.brokers = 2
cluster.voters = 1
cluster.dedicated_controllers = true
cluster.config = { "broker.session.timeout.ms" = 600, "broker.heartbeat.interval.ms" = 100 }
topic = [{ name = "t" }]
"""
FAULT_FREE = CLUSTER + 'producer = [{ name = "writer", acks = "1", every = "20ms" }]\n'
ISOLATED = FAULT_FREE + (
    'fault = [{ at = "300ms", kind = "partition", node = "leader of t-0", peer = "servers", '
    'for = "1500ms" }]\n'
)
FORBID = ("--set", 'checks.forbid=["lost-acks-1"]')
LOST = r"[1-9]\d* of \d+ acknowledged records are lost"


class Loss(InFolder):
    def setUp(self):
        super().setUp()
        (self.folder / "isolated.toml").write_text(ISOLATED)
        (self.folder / "fault_free.toml").write_text(FAULT_FREE)

    def summary(self, folder):
        return json.loads((self.folder / folder / "report.json").read_text())

    def test_a_loss_under_acks_1_passes_and_heads_every_output(self):
        ran = self.call(
            0, "run", "isolated.toml", "--out", "out", "--junit", "junit.xml", "--github"
        )
        verdict, headline = ran.stdout.splitlines()[0].split(": ")
        self.assertRegex(headline, f"^{LOST} \\(acks=1\\)$")
        self.assertEqual(verdict, "valid, with loss")
        self.assertRegex(ran.stderr, f"::warning .*{LOST}")
        self.assertEqual(
            ElementTree.parse(self.folder / "junit.xml").find(".//system-out").text, headline
        )
        page = "out/isolated-seed-1"
        self.assertEqual(self.summary(page)["headline"], headline)
        self.assertNotIn('class="verdict good"', (self.folder / page / "report.html").read_text())
        self.assertIn("event for event", self.call(0, "run", page).stdout)
        history = page + "/history.jsonl"
        self.assertEqual(
            self.call(0, "check", history).stdout.splitlines()[0],
            f"{history}: valid, with loss: {headline}",
        )
        self.call(1, "check", history, "--guarantee", "no-loss")
        self.assertIn(headline, self.call(0, "why", "isolated.toml", "--budget", "0s").stdout)

    def test_many_seeds_add_up(self):
        told = json.loads(self.call(0, "run", "isolated.toml", "--seeds", "1..2", "--json").stdout)
        lost = sum(seed["impact"]["acks_1"]["lost"] for seed in told["seeds"])
        acknowledged = sum(seed["tested"]["acknowledged"] for seed in told["seeds"])
        self.assertEqual(
            told["headline"],
            f"{lost} of {acknowledged} acknowledged records are lost (acks=1), in 2 of 2 seeds",
        )

    def test_acks_0_counts_as_sent(self):
        ran = self.call(0, "run", "isolated.toml", "--set", 'producer[0].acks="0"')
        self.assertRegex(
            ran.stdout, r"\Avalid, with loss: [1-9]\d* of \d+ records sent with acks=0 are lost\n"
        )

    def test_what_retention_deletes_is_no_loss(self):
        retention = 'topic[0].config={ "segment.bytes" = 1024, "retention.bytes" = 2048 }'
        often = 'cluster.config."log.retention.check.interval.ms"=100'
        ran = self.call(
            0,
            "run",
            "fault_free.toml",
            "--set",
            retention,
            "--set",
            often,
            "--set",
            "checks.min_deletions=1",
            *FORBID,
        )
        self.assertNotIn("lost", ran.stdout)

    def test_a_forbidden_loss_fails_and_its_shrunk_report_keeps_the_whole_count(self):
        verdict, headline = (
            self.call(1, "run", "isolated.toml", *FORBID, "--out", "out")
            .stdout.splitlines()[0]
            .split(": ")
        )
        self.assertEqual(verdict, "safety violated")
        summary = self.summary("out/isolated-seed-1")
        self.assertEqual((summary["anomaly"], summary["headline"]), ("lost-acks-1", headline))
        self.assertIn(
            "checks.forbid",
            self.call(2, "run", "isolated.toml", "--set", 'expect.finding="lost-acks-1"').stderr,
        )

    def test_a_hunt_samples_faults_for_a_file_that_has_none(self):
        ran = self.call(
            1,
            "hunt",
            "--focus",
            "fault_free.toml",
            *FORBID,
            "--first",
            "--no-reports",
            "--runs",
            "500",
        )
        self.assertIn("has no faults", ran.stderr)
        self.assertRegex(ran.stdout, r"\A.* lost \(acks=1\), in 1 of")

    def test_ctrl_c_prints_the_summary_so_far(self):
        words = [
            "run",
            "isolated.toml",
            *FORBID,
            "--seeds",
            "1..1000000",
            "--jobs",
            "1",
            "--out",
            "out",
            "--junit",
            "junit.xml",
        ]
        with subprocess.Popen(
            [FAULTLINE, *words],
            cwd=self.folder,
            start_new_session=True,
            stdout=subprocess.PIPE,
            text=True,
        ) as run:
            try:
                wait_for_a_seed(run)
                os.killpg(run.pid, signal.SIGINT)
                said, _ = run.communicate(timeout=60)
            finally:
                run.kill()
        self.assertEqual(run.returncode, 1, said)
        done = int(
            re.search(r"interrupted +after (\d+) of 1000000 seeds; failing seeds: 1\b", said)[1]
        )
        junit = ElementTree.parse(self.folder / "junit.xml").find("testsuite")
        self.assertEqual((junit.get("tests"), junit.get("skipped")), (str(done + 1), "1"))
        self.assertRegex(self.summary("out/isolated-seed-1")["headline"], LOST)
        self.assertRegex(
            (self.folder / "out/index.html").read_text(),
            rf"(?s)isolated-seed-1/report.html.*after {done} of 1000000",
        )


def wait_for_a_seed(run):
    """Until the program has read a response of its worker: nothing else that it reads while it has
    one is this long."""
    proc = pathlib.Path(f"/proc/{run.pid}")
    before = None
    while run.poll() is None:
        has_worker = (proc / f"task/{run.pid}/children").read_text()
        read = int((proc / "io").read_text().split()[1])
        if before is None and has_worker:
            before = read
        if before is not None and read > before + 1000:
            return
        time.sleep(0.01)
