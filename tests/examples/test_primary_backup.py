"""Tests examples/primary_backup from the outside: a system of a user gets every command of the
harness, and links no broker."""

import json
import subprocess

import pytest

from support.program import BUILD, ROOT, InFolder, build_description, faultline

PROGRAM = BUILD / "examples/primary_backup/primary_backup"
SCENARIO = ROOT / "examples/primary_backup/faults.toml"
CUT_OFF = SCENARIO.with_name("cut-off.toml")
BUG = ["--bug", "stale-read"]


class PrimaryBackup(InFolder):
    def call(self, status, *words):
        return super().call(status, *words, program=[PROGRAM]).text

    def test_it_has_nothing_of_the_broker(self):
        symbols = subprocess.check_output(
            [build_description()["nm"], "--demangle", PROGRAM], text=True
        )
        for name in (
            "faultline::protocol::",
            "faultline::Broker",
            "faultline::raft::",
            "KafkaSystem",
        ):
            self.assertNotIn(name, symbols)

    def test_without_the_mistake_every_run_is_linearizable_and_repeats(self):
        self.assertIn("valid", self.call(0, "run", SCENARIO, "--seeds", "1..100", "--twice"))
        self.assertIn("0 findings", self.call(0, "hunt", "--runs", "60"))

    def test_a_fault_targets_the_primary(self):
        self.assertRegex(self.call(0, "run", SCENARIO, "--live"), r"view +replica-1 leads")
        self.assertIn(
            "did you mean 'primary'",
            self.call(2, "run", SCENARIO, "--set", "chaos.pause.node=primry"),
        )

    def test_the_mistake_is_hunted_shrunk_and_explained(self):
        self.assertIn(
            "not-linearizable",
            self.call(1, "hunt", "--focus", SCENARIO, *BUG, "--first", "--budget", "3m"),
        )
        (page,) = self.folder.glob("hunt/not-linearizable-*/report.html")
        self.call(0, "shrink", page, "--out", "small.toml")
        self.assertLessEqual((self.folder / "small.toml").read_text().count("[[fault]]"), 2)
        self.assertIn("took over", self.call(0, "why", page, "--budget", "20s"))
        self.assertIn('"kind":"Replicate"', page.read_text())
        self.assertEqual(
            json.loads((page.parent / "report.json").read_text())["anomaly"], "not-linearizable"
        )


@pytest.mark.parametrize("world", [[], pytest.param(["--real"], marks=pytest.mark.ci)])
def test_the_faulty_variant_is_found_in_both_worlds_and_in_its_history(world, folder):
    def run(status, *words):
        words = "run", CUT_OFF, "--history", "h.jsonl", "--no-shrink", *world, *words
        return faultline(*words, program=[PROGRAM], status=status).stdout

    (folder / "s.toml").write_text(CUT_OFF.read_text() + 'property = [{ command = "cat > seen" }]')
    faultline("run", "s.toml", *world, program=[PROGRAM])
    assert '"f":"write"' in (folder / "seen").read_text()

    said = run(1, "--set", "local_reads=true", "--out", "out")
    assert "not-linearizable" in said
    assert "not-linearizable" in faultline("check", "h.jsonl", status=1).stdout
    (report,) = folder.glob("out/*/")
    assert "replica-1: was paused" in (report / "events.txt").read_text()
    assert faultline("shrink", report, "--json", program=[PROGRAM]).json["faults"] <= 1
