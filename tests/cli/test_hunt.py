"""Tests `faultline hunt` and `run --live` from the outside, in a folder that has no scenarios."""

import ctypes
import functools
import json
import os
import pathlib
import select
import signal
import subprocess
import time
from xml.etree import ElementTree

import pytest

from support.program import FAULTLINE, ROOT, InFolder, faultline


class Hunt(InFolder):
    def tally(self, name="hunt"):
        return json.loads((self.folder / name / "hunt.json").read_text())

    @pytest.mark.ci
    def test_a_sound_broker_gives_no_finding_and_unreached_probes_are_listed(self):
        self.assertRegex(
            self.call(0, "hunt", "--runs", "64", "--jobs", "2").text,
            r"64 runs(.|\n)*never reached:",
        )
        self.assertIn("log_truncated", self.tally()["probes"])
        self.assertIn("What the rules skipped", (self.folder / "hunt/index.html").read_text())

    def test_like_hunts_in_the_broker_that_behaves_as_kafka_and_checks_its_invariants(self):
        for like, product in ("kafka-4", "Kafka 4.4"), ("kafka-3", "Kafka 3.9"):
            self.call(0, "hunt", "--like", like, "--runs", "8", "--out", like)
            tally = self.tally(like)
            self.assertIn(product, tally["conditions"]["behaviour"])
            counted = (one["rules"] for one in tally["statistics"]["examined"] if one["count"])
            rules = {rule for some in counted for rule in some}
            self.assertLessEqual({"answer-not-committed", "member-lacks-committed"}, rules)

    @pytest.mark.ci
    def test_shards_under_gnu_parallel_merge_into_one_finding_whose_report_fails_again(self):
        self.call(
            1,
            "--focus",
            "disk",
            "--bug",
            "sync-credited-with-later-writes",
            "--first",
            "--budget",
            "12s",
            program=[ROOT / "examples/hunt/parallel.sh"],
            variables={"FAULTLINE": FAULTLINE, "SHARDS": "2"},
        )
        first, second, merged = self.tally("hunt-1"), self.tally("hunt-2"), self.tally()
        self.assertNotEqual(first["causes"][0]["folder"], second["causes"][0]["folder"])
        self.assertEqual(merged["runs"], first["runs"] + second["runs"])
        (cause,) = merged["causes"]
        self.assertEqual(sum(cause["failures"].values()), 2)
        page = (self.folder / "hunt/index.html").read_text()
        self.assertRegex(
            page,
            rf"(?s)1 finding in {merged['runs']} runs.*{cause['folder']}.*write outage.*Rules "
            r"that held",
        )
        self.assertEqual(page.count("<article"), 1)
        self.assertEqual(
            sum(outcome["runs"] for outcome in merged["statistics"]["outcomes"]), merged["runs"]
        )
        again = subprocess.run(
            [
                FAULTLINE,
                "run",
                self.folder / "hunt" / cause["folder"] / "report.html",
                "--no-shrink",
            ],
            cwd=self.folder,
            capture_output=True,
            text=True,
        )
        self.assertIn(cause["rule"] + ":", again.stdout)

    @pytest.mark.needs("app")
    def test_a_hunt_says_which_client_programs_it_lacks(self):
        self.assertIn(
            "leaves out 9 profiles",
            self.call(0, "hunt", "--runs", "1", variables={"PATH": ""}).text,
        )
        self.assertIn(
            "faultline-client-java, which is not in PATH",
            self.call(2, "hunt", "--focus", "clients-java", variables={"PATH": ""}).text,
        )

    @pytest.mark.ci
    def test_ctrl_c_keeps_the_corpus_and_the_next_hunt_goes_on_from_it(self):
        with subprocess.Popen(
            [FAULTLINE, "hunt", "--focus", "disk"],
            cwd=self.folder,
            start_new_session=True,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        ) as hunt:
            while hunt.poll() is None and not any(self.folder.glob("hunt/corpus/*/*.toml")):
                time.sleep(0.05)
            hunt.send_signal(signal.SIGINT)  # as timeout(1) does: the process, then its group
            os.killpg(hunt.pid, signal.SIGINT)
            self.assertEqual(hunt.wait(timeout=30), 130)
        before = set(self.tally()["states"])
        (next(self.folder.glob("hunt/corpus/*")) / "damaged.toml").write_text("# seed [")
        self.call(0, "hunt", "--focus", "disk", "--runs", "2")
        self.assertLessEqual(before, set(self.tally()["states"]))

    def test_workers_end_with_a_parent_that_is_killed(self):
        endless = [
            "run",
            ROOT / "scenarios/disk/power-loss.toml",
            "--set",
            "duration=10h",
            "--seeds",
            "1..2",
            "--jobs",
            "2",
        ]
        with subprocess.Popen(
            [FAULTLINE, *endless],
            cwd=self.folder,
            start_new_session=True,
            stderr=subprocess.DEVNULL,
        ) as parent:
            children = pathlib.Path(f"/proc/{parent.pid}/task/{parent.pid}/children")
            while len(children.read_text().split()) < 2:
                self.assertIsNone(parent.poll())
                time.sleep(0.05)
            time.sleep(0.5)  # a worker without work would end by itself
            # conda-forge's Python lacks os.pidfd_open(). The call has this number everywhere.
            pidfd_open = functools.partial(ctypes.CDLL(None).syscall, 434)
            workers = [pidfd_open(int(pid), 0) for pid in children.read_text().split()]
            parent.kill()
        if not all(select.select([worker], [], [], 5)[0] for worker in workers):
            os.killpg(parent.pid, signal.SIGKILL)
            self.fail("a worker has outlived its parent")

    @pytest.mark.ci
    def test_a_finding_is_kept_until_the_profiles_change_and_a_damaged_report_stops_nothing(self):
        hunt = ["hunt", "--focus", "disk", "--first", "--budget", "12s"]
        mistake = ["--bug", "sync-credited-with-later-writes"]
        self.call(1, *hunt, *mistake)
        (cause,) = self.tally()["causes"]
        self.assertIn("still fails", self.call(1, *hunt, *mistake, "--junit", "hunt.xml").text)
        self.assertEqual(self.tally()["causes"], [cause])
        self.assertEqual(
            ElementTree.parse(self.folder / "hunt.xml").find(".//failure").get("type"),
            cause["rule"],
        )
        self.call(0, "shrink", f"hunt/{cause['folder']}", "--tries", "1")
        self.call(0, *hunt, "--runs", "4")
        (self.folder / "hunt" / cause["folder"] / "report.html").write_text("<")
        self.call(0, *hunt, "--runs", "4")
        self.assertIn("damaged", (self.folder / "hunt/index.html").read_text())

    def test_mistakes_in_the_command_are_named(self):
        for option, value in [
            ("--budget", "soon"),
            ("--shard", "3/2"),
            ("--shard", "7"),
            ("--strategy", "luck"),
            ("--focus", "absent.toml"),
            ("--bug", "kip-1001"),
            ("--out", "/dev/null/x"),
            ("--corpus", "/proc"),
            ("merge", "absent"),
        ]:
            self.assertIn(value, self.call(2, "hunt", option, value).text)

    def test_one_seed_says_what_it_sampled_and_what_changes(self):
        file = ROOT / "scenarios/replication/leader-crash.toml"
        text = self.call(0, "run", file, "--seed", "3", "--live").text
        self.assertRegex(text, r"\Aseed 3 of leader-crash has this setup.*\n  servers +broker-0")
        self.assertRegex(
            text, r"s  down +broker-\d\n(.|\n)* s  orders-0 +broker-\d leads in epoch [1-9]"
        )
        self.call(2, "run", file, "--seeds", "1..2", "--live")


@pytest.mark.ci
@pytest.mark.parametrize("limit", [("--runs", 1), ("--first",)])
def test_the_loss_of_a_run_belongs_only_to_its_general_cause(tmp_path, monkeypatch, limit):
    monkeypatch.chdir(tmp_path)
    options = [
        *("--focus", ROOT / "scenarios/known-bugs/damage-taken-for-torn.toml"),
        *("--bug", "kafka-21786"),
        *(
            "--set",
            'admin=[{ name = "odd", count = 3, every = "1ms", actions = ["odd_requests"] }]',
        ),
        *("--set", "expect={}", "--set", 'checks.tolerate=["member-lacks-committed"]'),
    ]
    hunted = faultline("hunt", *options, *limit, "--jobs", 1, "--no-reports", "--json", status=1)
    apart, general = hunted.json["causes"]
    assert apart["rule"] == "unhandled-request"
    assert apart["impact"] != general["impact"] == hunted.json["impact"]
