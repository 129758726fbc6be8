"""Tests from the outside that the speed of `faultline app` costs no verdict, and that a failure is
told early."""

import json
import os
import pty
import subprocess

import pytest

from applications.case import IN_AND_OUT, PYTHON, AppCase
from applications.mistakes import COPIER, app
from applications.test_app import EXAMPLE, TIMERS
from support.program import FAULTLINE

HIDDEN = COPIER.with_name("hidden.py")
TO_SERVER = ("--reads", "in", "--with", "http://payments:8080")
TO_SERVER += ("--writes", "payments:POST /charges", "--settle", "30s")
# Under last-value, the next record of a key hides that an earlier one was dropped.
DROPS_AN_UPDATE = """
import confluent_kafka
KAFKA = {"bootstrap.servers": "localhost:9092"}
settings = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
consumer = confluent_kafka.Consumer(KAFKA | settings)
producer = confluent_kafka.Producer(KAFKA | {"message.timeout.ms": 1000})
consumer.subscribe(["in"])
while True:
    if (record := consumer.poll(1)) and not record.error():
        errors = []
        note = lambda error, _: errors.append(error)
        producer.produce("out", record.value(), record.key(), on_delivery=note)
        producer.flush()
        # It keeps the last update of each key, so a fault at its last request shows nothing.
        assert not any(errors) or int(record.value()[1:]) < 80
        consumer.commit(record, asynchronous=False)
"""


class Verdicts(AppCase):
    def search(self, status, mistake, faults, *options):
        words = *TO_SERVER, "--faults", faults, *options, "--", PYTHON, HIDDEN, mistake
        result = app(FAULTLINE, self.folder, *words)
        self.assertEqual(result["status"], status, result["text"])
        return result

    @pytest.mark.ci
    def test_the_default_search_is_the_same_for_any_number_of_jobs(self):
        faults = "lost-response,error-response,sigterm"
        one, three = (self.search(0, "correct", faults, "--jobs", jobs) for jobs in (1, 3))
        for key in "runs", "faults", "behaviours", "shortcuts", "conditions":
            self.assertEqual(one[key], three[key])
        self.assertGreater(one["shortcuts"]["batched"], one["required_runs"] / 2)
        self.assertIn(one["storms"], range(4, 7))

    @pytest.mark.nightly(every=3)
    def test_each_shortcut_can_be_turned_off(self):
        options = "--no-batching", "--no-coalescing", "--runs", 6
        used = self.search(6, "correct", "kill,lost-response", *options)["shortcuts"]
        self.assertEqual((used["batched"], used["coalesced"]), (0, 0))

    @pytest.mark.ci
    def test_a_later_restart_does_not_hide_a_stall(self):
        failure = self.search(3, "hangs-until-restart", "kill,error-response")["failure"]
        self.assertEqual((failure["rule"], failure["faults"]), ("program-stalled", 1))
        scenario = (self.folder / "app-report/scenario.toml").read_text()
        self.assertNotRegex(scenario, "turn|coalesce")

    @pytest.mark.nightly(every=3)
    def test_later_input_does_not_hide_a_wrong_value_from_its_turn(self):
        records = ({"key": f"key-{number % 40}", "value": f"v{number}"} for number in range(120))
        (self.folder / "input.jsonl").write_text("".join(json.dumps(one) + "\n" for one in records))
        options = (
            "--guarantee",
            "last-value",
            "--faults",
            "lost-response,error-response,lasting-error",
        )
        words = *IN_AND_OUT, *options, "--input", "input.jsonl", "--settle", "30s"
        result = app(FAULTLINE, self.folder, *words, "--", PYTHON, "-c", DROPS_AN_UPDATE)
        self.assertIn("did not catch up", str(result["shortcuts"]["again_alone"]), result["text"])

    @pytest.mark.ci
    def test_a_failure_that_needs_two_faults_is_shrunk_to_them_and_replays(self):
        faults = "lost-response,error-response,lasting-error"
        failure = self.search(1, "drops-second-failure", faults)["failure"]
        self.assertEqual((failure["rule"], failure["faults"]), ("output-lost", 2))
        self.assertIn("turn = ", (self.folder / "app-report/scenario.toml").read_text())
        self.assertIn(
            "event for event", self.call(1, "run", failure["report"], "--allow-commands").text
        )

    @pytest.mark.nightly(every=3)
    def test_a_program_that_gives_up_after_many_quick_retries_is_found(self):
        failure = self.search(1, "gives-up-after-2000", "lasting-error")["failure"]
        self.assertEqual(failure["rule"], "output-lost")

    @pytest.mark.nightly(every=3)
    def test_a_program_that_waits_for_its_retries_in_short_sleeps_still_gives_up(self):
        failure = self.search(1, "gives-up-after-15", "server-down")["failure"]
        self.assertEqual(failure["rule"], "output-lost")

    @pytest.mark.nightly(every=3)
    def test_a_mistake_that_needs_a_large_poll_is_found_by_a_required_run(self):
        faults = "lost-response,error-response,lasting-error"
        result = self.search(1, "drops-rest-of-poll", faults)
        self.assertEqual(result["faults"]["lasting-error"]["rule"], "output-lost")

    @pytest.mark.nightly(every=3)
    def test_a_watchdog_causes_no_warning(self):
        result = self.search(6, "has-watchdog", "lasting-error", "--verbose", "--runs", 2)
        self.assertNotIn("crash", result["faults"]["lasting-error"]["warnings"])
        self.assertRegex(result["text"], "coalescing +was turned off")

    @pytest.mark.nightly(every=3)
    def test_a_failure_that_needs_late_timers_is_inconclusive(self):
        result = self.search(0, "drops-if-late", "kill,error-response")
        self.assertGreater(result["inconclusive_runs"], 0)
        self.assertRegex(result["conditions"]["inconclusive"], "did not recur .* never reached")

    @pytest.mark.nightly(every=3)
    def test_runs_that_keep_their_files_repeat(self):
        options = "--keep", "*.out", "--keep-from", "all", "--runs", 1
        self.assertTrue(self.search(6, "correct", "kill", *options)["deterministic"])

    @pytest.mark.ci
    def test_only_a_program_in_turns_has_turns(self):
        (self.folder / "turn.toml").write_text('[[fault]]\nat = "0s"\nkind = "kill"\nturn = 1\n')
        self.assertIn("input_turns", self.call(2, "run", "turn.toml").text)


class EarlyOutput(AppCase):
    @pytest.mark.ci
    def test_a_job_that_is_killed_after_the_verdict_has_the_failure_and_its_cause(self):
        words = *EXAMPLE.options, "--junit", "junit.xml", "--", *EXAMPLE.command
        with subprocess.Popen(
            [FAULTLINE, "app", *words], cwd=self.folder, stdout=subprocess.PIPE, text=True
        ) as search:
            lines = search.stdout.readline() + search.stdout.readline()
            search.kill()
        self.assertRegex(lines, r"is broken: .* never reached 'invoices'\n +cause +it committed")
        self.assertIn("<failure", (self.folder / "junit.xml").read_text())
        self.assertFalse((self.folder / "app-report/report.html").exists())

    @pytest.mark.nightly(every=3)
    def test_the_progress_line_says_what_a_run_waits_for(self):
        terminal, of_search = pty.openpty()
        words = *IN_AND_OUT, "--faults", "kill", "--runs", "1", "--json", "--settle", "12h"
        with subprocess.Popen(
            [FAULTLINE, "app", *words, "--", PYTHON, TIMERS, "sweeper"],
            cwd=self.folder,
            stdout=subprocess.PIPE,
            stderr=of_search,
        ) as search:
            os.close(of_search)
            shown = b""
            try:
                while part := os.read(terminal, 4096):
                    shown += part
            except OSError:  # The last process has closed the terminal.
                os.close(terminal)
            self.assertEqual(json.load(search.stdout)["runs"], 1)
        self.assertRegex(
            shown.decode(), r"without faults, waiting for late output: \d+ min of 12 h"
        )
