"""Tests from the outside that a result of `faultline app` belongs to its test: after Ctrl-C, after
--merge, and in a folder with other reports."""

import json
import signal
import subprocess

import pytest

from applications.case import PYTHON, UNHURRIED, AppCase, await_true
from applications.mistakes import app
from support.program import FAULTLINE

# It retries a send whose response was lost, so it is correct only for at-least-once.
SENDER = """
import confluent_kafka
producer = confluent_kafka.Producer({"bootstrap.servers": "localhost:9092"})
for number in range(3):
    producer.produce("out", f"item-{number}")
    producer.flush()
"""
COPIER = """
import confluent_kafka
servers = {"bootstrap.servers": "localhost:9092"}
consumer = confluent_kafka.Consumer({**servers, "group.id": "g", "auto.offset.reset": "earliest"})
producer = confluent_kafka.Producer(servers)
consumer.subscribe(["in"])
while True:
    if message := consumer.poll(1):
        producer.produce("out", message.value())
        producer.flush()
"""
IDEMPOTENT = SENDER.replace('9092"', '9092", "enable.idempotence": True')
OPTIONS = ("--writes", "out", "--settle", "5s", "--jobs", 1)
ONE_LOSS = (*OPTIONS, "--faults", "lost-response", "--runs", 1)


class Interruption(AppCase):
    def test_ctrl_c_before_the_required_runs_is_incomplete_and_keeps_its_status(self):
        (self.folder / "send.py").write_text(SENDER)
        words = *OPTIONS, "--json", "--junit", "junit.xml", "--keep", "send.py", "--keep-from=all"
        with subprocess.Popen(
            [FAULTLINE, "app", *map(str, words), "--", PYTHON, "send.py"],
            cwd=self.folder,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        ) as search:
            await_true((self.folder / "app-report-files/run-0").exists)
            search.send_signal(signal.SIGINT)
            output, text = search.communicate()

        self.assertEqual((search.returncode, json.loads(output)["verdict"]), (130, "incomplete"))
        self.assertNotIn("held", text)
        self.assertIn('<error type="incomplete"', (self.folder / "junit.xml").read_text())


class Shards(AppCase):
    def shard(self, part, *options, source=SENDER, words=(), mode="the-secret"):
        """Runs the shard in a checkout of its own. Returns the file with its result."""
        checkout = self.folder / f"checkout-{len(list(self.folder.iterdir()))}"
        checkout.mkdir()
        (checkout / "send.py").write_text(source)
        variables = "--env", f"MODE={mode}", "--env", f"PYTHONPATH={checkout}:{checkout}/lib"
        command = "--", PYTHON, checkout / "send.py", *words
        result = app(
            FAULTLINE, checkout, *UNHURRIED, "--shard", part, *variables, *options, *command
        )

        path = checkout.with_suffix(".json")
        path.write_text(json.dumps(result))
        self.assertNotIn(mode, path.read_text())
        return path

    def merge(self, status, *shards):
        return self.call(status, "app", "--merge", *shards).text

    def test_shards_of_two_checkouts_merge_and_those_of_two_commands_do_not(self):
        first, second = (self.shard(part, *ONE_LOSS) for part in ("1/2", "2/2"))
        self.assertIn("held: 2 runs with faults in 2 of 2 shards", self.merge(0, first, second))
        self.assertIn("the shards [2] are missing", self.merge(6, first))
        self.assertIn("another file has shard 1/2", self.merge(2, first, first))
        self.assertIn("the command", self.merge(2, first, self.shard("2/2", *ONE_LOSS, words="x")))

    @pytest.mark.nightly(every=3)
    def test_each_part_of_a_test_counts(self):
        first = self.shard("1/2", *ONE_LOSS)
        for difference, other in (
            ("or options", self.shard("2/2", *ONE_LOSS, "--ordered")),
            ("or options", self.shard("2/2", *ONE_LOSS, "--with", "http://pay:80")),
            ("a variable", self.shard("2/2", *ONE_LOSS, mode="another-secret")),
            ("a file", self.shard("2/2", *ONE_LOSS, source=SENDER.replace("item", "bill"))),
            ("one of 3", self.shard("2/3", *ONE_LOSS)),
        ):
            self.assertIn(difference, self.merge(2, first, other))

        result = json.loads(first.read_text())
        other = self.folder / "other.json"
        for message, of_test in (
            ("the version", result["shard"]["of_test"] | {"version": "faultline 9"}),
            ("which test it belongs to", None),
        ):
            other.write_text(json.dumps(result | {"shard": {"part": "2/2", "of_test": of_test}}))
            self.assertIn(message, self.merge(2, first, other))

    @pytest.mark.nightly(every=3)
    def test_shards_that_were_cut_short_are_incomplete(self):
        options = *OPTIONS, "--faults", "kill", "--runs", 1
        told = self.merge(6, *(self.shard(part, *options) for part in ("1/2", "2/2")))
        self.assertRegex(told, r"^incomplete: .* required runs were not made")
        self.assertNotIn("held", told)

    @pytest.mark.nightly(every=3)
    def test_the_failure_of_one_shard_is_the_verdict(self):
        broken = self.shard("1/2", *ONE_LOSS, "--guarantee", "exactly-once")
        self.assertIn("app-report-1/report.html", self.merge(1, broken))


@pytest.mark.nightly(every=3)
class Reports(AppCase):
    def run_sender(self, status, name, source):
        (self.folder / name).write_text(source)
        return self.app(status, *ONE_LOSS, "--guarantee", "exactly-once", "--", PYTHON, name)

    def test_a_second_test_gets_its_own_report_and_a_fix_makes_the_first_stale(self):
        first = self.run_sender(1, "first.py", SENDER)["failure"]["report"]
        second = self.run_sender(1, "second.py", SENDER)
        self.assertEqual(first, "app-report/report.html")
        self.assertIn("first.py", (self.folder / first).read_text())
        self.assertIn("an earlier test", second["conditions"]["stale"])

        fixed = self.run_sender(0, "first.py", IDEMPOTENT)
        self.assertIn("moved to app-report/stale", fixed["conditions"]["stale"])
        self.assertFalse((self.folder / first).exists())
        replayed = self.call(1, "run", second["failure"]["report"], "--allow-commands").text
        self.assertIn("event for event", replayed)

    def test_another_name_of_a_variable_is_another_test(self):
        words = *ONE_LOSS, "--guarantee", "exactly-once", "--env"
        reports = {
            self.app(1, *words, variable, "--", PYTHON, "-c", SENDER)["failure"]["report"]
            for variable in ("FAST=1", "SAFE=1")
        }
        self.assertEqual(len(reports), 2)

    def test_another_input_file_is_another_test(self):
        reports = set()
        for name in ("a.txt", "b.txt"):
            (self.folder / name).write_text("one\ntwo\nthree\n")
            words = *ONE_LOSS, "--guarantee", "exactly-once", "--reads", "in", "--input", name
            reports.add(self.app(1, *words, "--", PYTHON, "-c", COPIER)["failure"]["report"])
        self.assertEqual(len(reports), 2)

    def test_a_run_without_a_verdict_makes_the_report_stale_too(self):
        self.run_sender(1, "send.py", SENDER)
        self.assertIn("app-report/stale", self.run_sender(2, "send.py", "1 / 0")["text"])
        self.assertFalse((self.folder / "app-report/report.html").exists())

    def test_a_test_of_a_project_file_has_one_folder_whichever_tests_run(self):
        (self.folder / "send.py").write_text(SENDER)
        (self.folder / "faultline.toml").write_text(
            f'command = ["{PYTHON}", "send.py"]\nguarantee = "exactly-once"\n'
            'junit = "junit.xml"\n[test.bills]\n[test.mails]\n'
        )
        for name in "bills", "mails":
            report = self.app(1, *ONE_LOSS, "--test", name)["failure"]["report"]
            self.assertEqual(report, f"app-report-{name}/report.html")
            self.assertTrue((self.folder / f"junit-{name}.xml").exists())
