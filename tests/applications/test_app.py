"""Tests `faultline app` from the outside, with programs in Python and C."""

import os
import pathlib
import re
import signal
import socket
import subprocess

import pytest

from applications import runtimes
from applications.case import IN_AND_OUT, NO_FAILURE, PYTHON, AppCase, await_true
from applications.mistakes import COPIER, MISTAKES, app, check_mistake
from support.program import FAULTLINE

EXAMPLE = runtimes.python(None)
SYMPTOMS = COPIER.with_name("symptoms.py")
PRODUCTION = COPIER.with_name("production.py")
TIMERS = COPIER.with_name("timers.py")
PRODUCER = """
import os, confluent_kafka
producer = confluent_kafka.Producer({"bootstrap.servers": "localhost:9092"})
for number in range(20):
    producer.produce("out", f"payment-{number}")
    %s
    print(f"confirmed payment-{number}")
producer.flush()
"""
CHATTY = """
import os, pathlib, signal
TOKEN = os.environ["TOKEN"]
print(*(f"{number} {'x' * 400} {TOKEN}" for number in range(6000)), sep="\\n")
signal.signal(signal.SIGTERM, lambda *_: (pathlib.Path("at-exit.out").write_text(TOKEN), exit()))
"""
COMMITS_IN_TASK = """
import asyncio, confluent_kafka
KAFKA = {"bootstrap.servers": "localhost:9092"}
settings = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
consumer, producer = confluent_kafka.Consumer(KAFKA | settings), confluent_kafka.Producer(KAFKA)
consumer.subscribe(["in"])
async def main():
    while True:
        if record := await asyncio.to_thread(consumer.poll, 1):
            await asyncio.to_thread(consumer.commit, record, asynchronous=False)
            producer.produce("out", record.value())
            producer.flush()
asyncio.run(main())
"""
# A copy does not have the state of prctl().
NOTICES_COPY = """
import ctypes, confluent_kafka
SET_TIMERSLACK, GET_TIMERSLACK = 29, 30
prctl = ctypes.CDLL(None).prctl
prctl(SET_TIMERSLACK, 12345)
sum(range(40_000_000))
producer = confluent_kafka.Producer({"bootstrap.servers": "localhost:9092"})
producer.produce("out", "first")
producer.flush()
producer.produce("out", f"slack {prctl(GET_TIMERSLACK)}")
producer.flush()
"""
# Its idempotency keys differ after each start, and its start is slow enough to be copied.
NEW_KEYS = """
import urllib.request, uuid, confluent_kafka
PREFIX = uuid.uuid4().hex
sum(range(40_000_000))
settings = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
consumer = confluent_kafka.Consumer({"bootstrap.servers": "localhost:9092"} | settings)
consumer.subscribe(["in"])
while True:
    if record := consumer.poll(1):
        key = {"Idempotency-Key": PREFIX + record.value().decode()}
        urllib.request.urlopen(urllib.request.Request("http://pay:80/", record.value(), key))
        consumer.commit(record, asynchronous=False)
"""


def processes_with(word):
    return [
        entry
        for entry in os.listdir("/proc")
        if entry.isdigit() and word.encode() in command_line_of(entry)
    ]


def command_line_of(process):
    try:
        return pathlib.Path(f"/proc/{process}/cmdline").read_bytes()
    except OSError:
        return b""


class Mistakes(AppCase):
    @pytest.mark.nightly(every=3)
    def test_each_known_mistake_is_found_and_named_and_its_fix_holds(self):
        for mistake in MISTAKES:
            # These take minutes, and are the ecosystem test app-outages.
            if mistake.kind == "outage":
                continue
            with self.subTest(mistake.name):
                self.assertEqual(check_mistake(FAULTLINE, self.folder, PYTHON, mistake), "")


class Verdicts(AppCase):
    @pytest.mark.ci
    def test_a_limit_that_leaves_a_kind_untried_gives_no_green_verdict(self):
        arguments = ("--reads", "in", "--writes", "out", "--runs", 1, "--junit", "junit.xml")
        result = self.app(6, *arguments, "--", PYTHON, COPIER, "acks-not-all")
        self.assertEqual((result["verdict"], len(result["untried"])), ("incomplete", 15))
        self.assertNotIn(" held:", result["text"])
        self.assertEqual(
            (self.folder / "junit.xml").read_text().count('<error type="incomplete"'),
            sum(row["required_made"] < row["required"] for row in result["faults"].values()),
        )

    @pytest.mark.ci
    def test_a_limit_counts_only_the_runs_with_faults_and_is_incomplete(self):
        options = (*IN_AND_OUT, "--faults", "kill", "--runs", 1, "--junit", "junit.xml")
        result = self.app(6, *options, "--", PYTHON, COPIER, "read-uncommitted")
        self.assertEqual([result["faults"][kind]["runs"] for kind in ("none", "kill")], [1, 1])
        self.assertRegex(result["text"], r"incomplete: no failure in 1 of \d+ required runs")
        self.assertRegex(result["warnings"][-1], "not run: the search ended before")

        junit = (self.folder / "junit.xml").read_text()
        self.assertIn('<error type="incomplete"', junit)
        self.assertNotIn("held", result["text"] + junit)

    @pytest.mark.ci
    def test_a_limit_of_time_that_ends_before_the_required_runs_is_incomplete(self):
        options = (*IN_AND_OUT, "--faults", "kill", "--budget", "1ms", "--jobs", 1)
        result = app(FAULTLINE, self.folder, *options, "--", PYTHON, SYMPTOMS, "filter")
        self.assertEqual((result["status"], result["verdict"]), (6, "incomplete"))

    @pytest.mark.nightly(every=3)
    def test_a_correct_program_is_waited_for(self):
        for name, kind in (
            ("slow-flush", "kill"),
            ("exit-zero", "error-response"),
            ("filter", "kill"),
            ("one-batch", "broker-down"),
            ("exit-after-some", "kill"),
        ):
            with self.subTest(name):
                result = self.app(
                    NO_FAILURE,
                    *IN_AND_OUT,
                    "--faults",
                    kind,
                    "--runs",
                    1,
                    "--",
                    PYTHON,
                    SYMPTOMS,
                    name,
                )
                self.assertEqual(
                    result["baseline"], {"input": 120, "output": 30 if name == "filter" else 120}
                )

    @pytest.mark.nightly(every=3)
    def test_a_run_without_faults_that_does_not_finish_is_reported(self):
        self.assertIn(
            "full batch", self.app(2, *IN_AND_OUT, "--", PYTHON, SYMPTOMS, "never-flush")["reason"]
        )
        self.assertIn(
            "ZeroDivisionError",
            self.app(2, *IN_AND_OUT, "--", PYTHON, SYMPTOMS, "poison-record")["reason"],
        )

    @pytest.mark.nightly(every=3)
    def test_a_kill_follows_output_that_is_held_back_for_long(self):
        for name, topics in (("flush-timeout", "out"), ("unchecked-topic", "out,audit")):
            with self.subTest(name):
                options = (
                    "--reads",
                    "in",
                    "--writes",
                    topics,
                    "--faults",
                    "kill,metadata",
                    "--runs",
                    12,
                )
                self.assertEqual(
                    self.app(1, *options, "--", PYTHON, SYMPTOMS, name)["faults"]["pairs"]["rule"],
                    "output-lost",
                )

    @pytest.mark.nightly(every=3)
    def test_a_loss_at_the_gaps_of_the_input_needs_no_fault(self):
        result = self.app(1, *IN_AND_OUT, "--runs", 1, "--", PYTHON, SYMPTOMS, "skip-after-gap")
        self.assertEqual(
            (result["failure"]["rule"], result["failure"]["faults"]), ("output-lost", 0)
        )

    @pytest.mark.nightly(every=3)
    def test_each_warning_can_fail_the_test(self):
        for name, kind, rule, status in (
            ("crash", "error-response", "program-crashed", 1),
            ("failed-sends", "metadata", "send-failed", 1),
            ("rewind", "kill", "offset-rewound", 1),
            ("standstill", "kill", "program-standstill", 3),
            ("hang", "sigterm", "program-hung", 3),
            ("stopped-commits", "error-response", "commits-stopped", 3),
        ):
            with self.subTest(name):
                options = (*IN_AND_OUT, "--faults", kind, "--runs", 2, "--fail-on", name)
                result = self.app(status, *options, "--", PYTHON, SYMPTOMS, name)
                self.assertEqual((result["verdict"], result["failure"]["rule"]), ("failed", rule))
        result = self.app(
            NO_FAILURE,
            *IN_AND_OUT,
            "--faults",
            "sigterm",
            "--runs",
            1,
            "--",
            PYTHON,
            SYMPTOMS,
            "hang",
        )
        self.assertEqual(result["faults"]["sigterm"]["warnings"], {"hang": 1})

    @pytest.mark.nightly(every=3)
    def test_a_program_that_stops_working_stalls_and_loses_nothing(self):
        result = self.app(
            3,
            *IN_AND_OUT,
            "--faults",
            "error-response",
            "--runs",
            2,
            "--",
            PYTHON,
            SYMPTOMS,
            "stall",
        )
        self.assertEqual((result["verdict"], result["failure"]["fix"]), ("stalled", ""))

    @pytest.mark.ci
    def test_the_client_notices_each_fault_of_its_requests(self):
        faults = {
            'kind = "throttle"\nlatency = "7ms"': "throttled for 0.007",
            'kind = "error_response"\nerror = "MESSAGE_TOO_LARGE"': "MSG_SIZE_TOO_LARGE",
            'kind = "half_sent_request"\nlatency = "10s"': "TIMED_OUT",
            'kind = "no_leader"\nfor = "10s"': "leaders [-1",
            'kind = "missing_topic"\nfor = "10s"': "leaders []",
            'kind = "missing_partition"\nfor = "10s"': "2 partitions",
            'kind = "unresolved_names"\nfor = "10s"': "no address",
            'kind = "wipe"': "my file is gone",
        }
        scenario = (
            f'duration = "{15 * len(faults)}s"\ncluster.brokers = 3\n'
            f'topic = [{{ name = "out", partitions = 3 }}]\n'
            f'[[program]]\ncommand = ["{PYTHON}", "{SYMPTOMS}", "observer"]\nwrites = ["out"]\n'
            'confirms = "confirmed"\n'
        )
        for number, fault in enumerate(faults):
            scenario += (
                f'[[fault]]\nat = "{15 * number + 2}s"\nnode = "actor"\nwhen = "before Produce"\n'
                f"{fault}\n"
            )
        (self.folder / "faults.toml").write_text(scenario)
        self.call(0, "run", "faults.toml", "--seed", 1, "--trace", "trace.txt")
        trace = (self.folder / "trace.txt").read_text()
        self.assertEqual([sign for sign in faults.values() if sign not in trace], [])
        self.assertEqual(trace.count("my file is gone"), 2)

        (self.folder / "faults.toml").write_text(
            scenario.replace("MESSAGE_TOO_LARGE", "NOT_COORDINATOR")
        )
        self.assertIn("error code of this request", self.call(2, "run", "faults.toml").text)

    @pytest.mark.nightly(every=3)
    def test_confirmed_records_keep_their_order(self):
        options = (
            "--writes",
            "out",
            "--confirms",
            "confirmed",
            "--ordered",
            "--faults",
            "metadata",
            "--runs",
            1,
        )
        self.assertEqual(
            self.app(1, *options, "--", PYTHON, SYMPTOMS, "late-retry")["failure"]["rule"],
            "output-reordered",
        )


class Evidence(AppCase):
    @pytest.mark.ci
    def test_a_late_record_is_not_lost_and_a_late_duplicate_is_a_duplicate(self):
        options = (*IN_AND_OUT, "--records", 30, "--faults", "kill", "--runs")
        command = ("--", PYTHON, TIMERS, "sweeper")
        held = self.app(NO_FAILURE, *options, 2, *command)
        self.assertIn("2 h on the program's clock", held["conditions"]["waited"])

        hurried = self.app(1, *options, 2, "--settle", "10m", *command)
        self.assertEqual(hurried["failure"]["rule"], "output-lost")
        doubled = self.app(1, *options, 1, "--guarantee", "exactly-once", *command)
        self.assertEqual(doubled["failure"]["rule"], "output-duplicated")

    @pytest.mark.nightly(every=3)
    def test_no_session_and_no_request_expires_while_time_is_skipped(self):
        options = (*IN_AND_OUT, "--guarantee", "exactly-once", "--fail-on", "crash")
        result = self.app(
            NO_FAILURE,
            *options,
            "--faults",
            "disk-full",
            "--runs",
            1,
            "--",
            PYTHON,
            TIMERS,
            "strict",
        )
        self.assertEqual(result["settled_runs"], 1)

    @pytest.mark.ci
    def test_a_timer_that_fires_when_a_broker_returns_is_no_stall(self):
        options = (*IN_AND_OUT, "--faults", "broker-down", "--runs", 1)
        result = self.app(NO_FAILURE, *options, "--", PYTHON, TIMERS, "cautious")
        self.assertEqual(result["faults"]["broker-down"]["warnings"].get("standstill"), 1)

    @pytest.mark.nightly(every=3)
    def test_a_process_id_in_a_record_is_not_compared(self):
        options = (*IN_AND_OUT, "--faults", "kill", "--runs", 1)
        result = self.app(NO_FAILURE, *options, "--", PYTHON, TIMERS, "signed")
        self.assertIn("without /pid", result["conditions"]["compared"])

    @pytest.mark.nightly(every=3)
    def test_input_that_the_baseline_never_fetches_is_an_error(self):
        result = self.app(2, *IN_AND_OUT, "--", PYTHON, TIMERS, "one-partition")
        self.assertIn("never fetched from in-1 and in-2", result["reason"])

    @pytest.mark.nightly(every=3)
    def test_output_that_only_one_baseline_has_is_a_loss(self):
        result = self.app(1, *IN_AND_OUT, "--", PYTHON, TIMERS, "drop-rest")
        self.assertEqual((result["verdict"], result["runs"]), ("at-least-once is broken", 0))

    @pytest.mark.nightly(every=3)
    def test_the_first_line_quotes_a_whole_record(self):
        options = (*IN_AND_OUT, "--guarantee", "last-value", "--faults", "kill", "--runs", 1)
        text = self.app(1, *options, "--", PYTHON, TIMERS, "greeting")["text"]
        self.assertRegex(text, r"is broken: .* such as 'hello: again'\n")

    @pytest.mark.ci
    def test_each_format_lists_what_was_not_checked(self):
        options = ("--reads", "in", "--writes", "out,audit", "--ignore", "at", "--junit", "all.xml")
        result = self.app(
            NO_FAILURE, *options, "--faults", "kill", "--runs", 1, "--", PYTHON, SYMPTOMS, "filter"
        )

        junit = (self.folder / "all.xml").read_text()
        for label in "compared", "not tested", "filtered", "not run":
            # pytest shows the warnings.
            for listed in result["unchecked"], result["warnings"]:
                self.assertTrue(any(one.startswith(label + ": ") for one in listed), label)
            self.assertIn(f"  {label}  ", result["text"])
            self.assertIn(f'name="{label}: ', junit)


class Production(AppCase):
    ORDERS = (
        "--reads",
        "in",
        "--input-template",
        '{"id": "{{id}}", "euros": 5}',
        "--settle",
        "20s",
    )
    TO_TOPIC = (*ORDERS, "--writes", "out")
    TO_SERVER = (*ORDERS, "--with", "http://payments:8080", "--writes", "payments:POST /charges")

    def check(self, status, mistake, faults, runs, *options):
        """Returns the failure of the program, after its fixed version has held."""
        words = [mistake, *(["http"] if "payments:POST /charges" in options else [])]
        options = (*options, "--faults", faults, "--runs", runs, "--", PYTHON, PRODUCTION, *words)
        fixed = self.app(NO_FAILURE, *options, "fixed")
        self.assertEqual(
            [kind for kind in fixed["faults"].values() if "blocked" in kind["warnings"]], []
        )
        return self.app(status, *options)["failure"]

    @pytest.mark.nightly(every=3)
    def test_a_bad_record_must_not_take_others_with_it(self):
        failure = self.check(1, "drops-batch", "bad-record", 6, *self.TO_TOPIC)
        self.assertEqual(failure["mistake"], "lost-with-bad-record")
        self.assertRegex(failure["cause"], r"the bad record \d+ of in-\d \(malformed\)")
        failure = self.check(1, "drops-after-refusal", "refusal", 1, *self.TO_SERVER)
        self.assertRegex(failure["cause"], "which payments-0 refuses")

    @pytest.mark.nightly(every=3)
    def test_blocked_input_is_a_warning_that_can_fail_the_test(self):
        options = (*self.TO_TOPIC, "--faults", "bad-record", "--runs", 1)
        held = self.app(NO_FAILURE, *options, "--", PYTHON, PRODUCTION, "poison-record")
        self.assertEqual(held["faults"]["bad-record"]["warnings"], {"blocked": 1})
        self.assertIn("bad records that blocked it: malformed", held["text"])

        for mistake, faults, runs, named in (
            ("poison-record", "bad-record", 1, "poison-record"),
            ("fixed-partitions", "change", 2, "new-partition-unread"),
        ):
            failure = self.check(3, mistake, faults, runs, *self.TO_TOPIC, "--fail-on", "blocked")
            self.assertEqual((failure["rule"], failure["mistake"]), ("input-blocked", named))

    @pytest.mark.nightly(every=3)
    def test_an_error_lasts_until_the_program_gives_up(self):
        for mistake, faults, runs in (
            ("gives-up-late", "server-down", 2),
            ("drops-unauthorized", "lasting-error", 3),
            ("blames-the-record", "lasting-error", 5),
            ("commits-at-sigterm", "lasting-error,sigterm", 3),
        ):
            with self.subTest(mistake):
                failure = self.check(1, mistake, faults, runs, *self.TO_SERVER)
                self.assertEqual(failure["rule"], "output-lost")

    @pytest.mark.nightly(every=3)
    def test_a_commit_must_not_pass_a_record_that_is_still_retried(self):
        failure = self.check(1, "commits-past-retry", "lasting-error,kill", 10, *self.TO_SERVER)
        self.assertEqual(failure["rule"], "output-lost")

    @pytest.mark.nightly(every=3)
    def test_an_instance_joins_and_leaves_during_a_restore(self):
        options = (*self.TO_TOPIC, "--topic", "starts", "--faults", "kill,change,sigterm")
        for word, runs in ("restores", 2), ("plain", 0):
            result = self.app(6, *options, "--runs", 1, "--", PYTHON, PRODUCTION, word, "fixed")
            self.assertEqual(result["faults"]["pairs"]["runs"], runs)

    @pytest.mark.ci
    def test_an_input_can_arrive_twice(self):
        options = (*self.TO_TOPIC, "--guarantee", "exactly-once")
        failure = self.check(1, "not-idempotent", "repeat", 1, *options)
        self.assertEqual(failure["mistake"], "duplicate-input")

    @pytest.mark.nightly(every=3)
    def test_the_options_decide_which_runs_are_required(self):
        def plan(*options):
            command = ("--runs", 1, "--", PYTHON, PRODUCTION, "fixed")
            result = self.app(6, *self.TO_TOPIC, *options, *command)
            required = {kind: row["required"] for kind, row in result["faults"].items()}
            cells = [cell["fault"] for row in result["matrix"]["rows"] for cell in row["cells"]]
            return required, result["rare_runs_left"], cells

        usual, rare, _ = plan()
        self.assertNotIn("repeat", usual)
        chosen, _, _ = plan("--idempotent", "--skip-faults", "outage,pause")
        self.assertEqual(set(chosen) ^ set(usual), {"repeat", "outage", "pause"})
        thorough, left, cells = plan("--thorough")
        self.assertEqual(left, 0)
        # Beside the rare runs, it requires the other cells of the matrix.
        self.assertGreater(sum(thorough.values()), sum(usual.values()) + rare)
        self.assertTrue(cells)
        for kind, runs in thorough.items():
            self.assertGreaterEqual(runs, max(usual.get(kind, 0), cells.count(kind)), kind)
        self.assertGreater(thorough["bad-record"], usual["bad-record"])

    @pytest.mark.nightly(every=3)
    def test_like_kafka_3_offers_the_versions_of_that_release(self):
        program = (PRODUCER % "pass").replace('9092"', '9092", "debug": "feature"')
        for like, offered in ("kafka-3", False), ("kafka-4", True):
            self.app(
                NO_FAILURE,
                "--writes",
                "out",
                "--like",
                like,
                "--faults",
                "kill",
                "--runs",
                1,
                "--save",
                "t.toml",
                "--",
                PYTHON,
                "-c",
                program,
            )
            self.call(0, "run", "t.toml", "--seed", 1, "--set", "chaos={}", "--trace", "trace.txt")
            highest = re.search(
                r"ApiKey Produce \(0\) Versions \d+\.\.(\d+)",
                (self.folder / "trace.txt").read_text(),
            )
            self.assertEqual(int(highest[1]) > 11, offered)
            ranges = re.findall(r"Versions (\d+)\.\.(\d+)", highest.string)
            self.assertEqual([one for one in ranges if int(one[0]) > int(one[1])], [])


@pytest.mark.nightly(every=3)
class Repetition(AppCase):
    OPTIONS = ("--writes", "out", "--faults", "lost-response", "--runs", 1, "--verbose")

    def test_the_first_system_call_that_differs_is_named(self):
        program = "print(open('/proc/self/schedstat').read())" + PRODUCER % "producer.flush()"
        result = self.app(NO_FAILURE, *self.OPTIONS, "--", PYTHON, "-c", program)
        self.assertRegex(result["text"], r"first run: .* read\(/proc/\d+/schedstat\)")

    def test_copies_are_turned_off_if_one_changes_a_run(self):
        result = self.app(NO_FAILURE, *self.OPTIONS, "--", PYTHON, "-c", NOTICES_COPY)
        self.assertRegex(result["text"], "copies +were turned off")
        self.assertEqual((result["starts"]["copied"], result["deterministic"]), (0, True))

    def test_a_key_that_is_drawn_at_each_start_is_caught_with_and_without_copies(self):
        options = ("--with", "http://pay:80", "--reads", "in", "--writes", "pay:POST /")
        options += (
            "--guarantee",
            "exactly-once",
            "--faults",
            "kill",
            "--runs",
            4,
            "--settle",
            "9s",
        )
        copied, cold = (
            self.app(1, *options, *more, "--jobs", 1, "--", PYTHON, "-c", NEW_KEYS)
            for more in ([], ["--no-copies"])
        )
        self.assertEqual(copied["failure"]["mistake"], "no-idempotency-key")
        self.assertGreater(copied["starts"]["copied"], copied["runs"])
        self.assertEqual(copied["faults"], cold["faults"])


@pytest.mark.nightly(every=3)
class Explanations(AppCase):
    def failure_of(self, *arguments):
        return self.app(1, *IN_AND_OUT, "--faults", "kill", "--runs", 6, *arguments)["failure"]

    def test_a_commit_in_the_background_shows_the_write_of_its_record(self):
        stack = self.failure_of("--", PYTHON, COPIER, "auto-commit")["stack"]
        self.assertIn("producer.flush()", stack["frames"][0])
        self.assertIn("waits for the write", stack["heading"])

    def test_a_coroutine_that_awaits_the_commit_is_shown(self):
        (self.folder / "later.py").write_text(COMMITS_IN_TASK)
        frames = self.failure_of("--", PYTHON, "later.py")["stack"]["frames"]
        self.assertTrue(any("commit" in frame for frame in frames), frames)

    def test_the_log_the_output_and_the_kept_files_are_whole(self):
        (self.folder / "chatty.py").write_text(CHATTY + EXAMPLE.command[1].read_text())
        options = (
            "--faults",
            "kill",
            "--runs",
            2,
            "--env",
            "TOKEN=a-long-secret",
            "--keep",
            "*.out",
        )
        result = self.app(1, *EXAMPLE.options, *options, "--", PYTHON, "chatty.py")

        report = self.folder / "app-report"
        log = (report / "logs/app-0.log").read_text()
        self.assertIn(f"5999 {'x' * 400} ***\n", log)
        self.assertNotIn("a-long-secret", log)
        lines = {
            name: len((report / name).read_text().splitlines())
            for name in ("expected.txt", "output.txt", "output.diff")
        }
        self.assertEqual(lines["expected.txt"], 120)
        self.assertEqual(lines["output.diff"] - 2, 120 - lines["output.txt"])

        self.assertEqual(result["kept"], {"folder": "app-report-files", "files": 1})
        kept = self.folder / "app-report-files/failure/app-0/at-exit.out"
        self.assertEqual(kept.read_text(), "a-long-secret")

    def test_the_password_of_a_server_is_in_no_file_of_the_report(self):
        logs_it = "import os; print(os.environ['REDIS_URL'])\n"
        (self.folder / "app.py").write_text(logs_it + EXAMPLE.command[1].read_text())
        server = ("--with", "redis://:open-sesame@cache", "--setup", "redis:set a 1")
        options = (*EXAMPLE.options, *server, "--faults", "kill", "--runs", 2)
        told = self.app(1, *options, "--", PYTHON, "app.py")["text"]
        self.assertIn("with FAULTLINE_REDIS_PASSWORD in your environment", told)

        report = self.folder / "app-report"
        self.assertIn("redis://:***@", (report / "logs/app-0.log").read_text())
        for file in filter(pathlib.Path.is_file, report.rglob("*")):
            self.assertNotIn("open-sesame", file.read_text(), file)

    def test_what_faultline_has_defaulted_precedes_the_advice(self):
        asks = "import urllib.request as web; web.urlopen('http://peer:8080/about')"
        result = self.app(
            1, "--with", "http://peer:8080", "--writes", "out", "--", PYTHON, "-c", asks
        )
        self.assertRegex(result["reason"], r"nothing\.\nThe mock server has answered GET /about")


@pytest.mark.nightly(every=3)
class SavedFailure(AppCase):
    HARMLESS_EDITS = (
        ("    consumer.commit", "    import time; time.sleep(0.02)\n    consumer.commit"),
        # The program then begins after the saved duration, so only a retargeted fault hits it.
        ("import sys", "import sys, time; time.sleep(6)"),
        ("    producer.poll(0)", "    producer.poll(0); print('sending')"),
        ("    print(", "    import time; time.sleep(0.02)\n    print("),
        ('"billing"', '"accounting"'),
    )

    def setUp(self):
        super().setUp()
        self.source = EXAMPLE.command[1].read_text()
        self.edit("", "")
        self.app(1, *EXAMPLE.options, "--faults", "kill", "--runs", 2, "--", PYTHON, "app.py")
        (self.folder / "app-report/scenario.toml").rename(self.folder / "saved.toml")

    def edit(self, old, new):
        self.assertIn(old, self.source)
        (self.folder / "app.py").write_text(self.source.replace(old, new))

    def test_it_fails_after_harmless_edits_and_passes_after_the_fix(self):
        for old, new in self.HARMLESS_EDITS:
            with self.subTest(new):
                self.edit(old, new)
                self.assertIn(
                    "never reached", self.call(1, "run", "saved.toml", "--no-shrink").text
                )

        self.edit("producer.poll(0)", "producer.flush()")
        self.call(0, "run", "saved.toml")

    def test_a_kill_is_tried_on_both_sides_of_its_request(self):
        saved = self.folder / "saved.toml"
        saved.write_text(saved.read_text().replace("before Produce", "after Produce"))
        self.edit(*self.HARMLESS_EDITS[0])
        self.assertIn("never reached", self.call(1, "run", "saved.toml", "--no-shrink").text)

    def test_a_fault_whose_request_is_gone_gives_status_6(self):
        self.edit("producer.poll(0)", "producer.flush()")
        saved = self.folder / "saved.toml"
        second = '[[fault]]\nat = "1s"\nkind = "stop"\nnode = "actor"\nwhen = "after EndTxn"\n'
        saved.write_text(saved.read_text().replace("[checks]", second + "[checks]"))
        told = self.call(6, "run", "saved.toml").text
        self.assertIn("fault[1] (stop at 1s) was not injected", told)
        self.assertIn("Run `faultline app` again", told)


class Debug(AppCase):
    def setUp(self):
        super().setUp()
        self.app(1, *EXAMPLE.options, "--faults", "kill", "--runs", 2, "--", *EXAMPLE.command)
        self.command = [FAULTLINE, "debug", "app-report", "--allow-commands"]

    @pytest.mark.ci
    def test_stops_and_a_shell_leave_the_run_as_it_was(self):
        self.assertIn("Nothing was run", self.call(2, "debug", "app-report").text)
        typed = "next 2\nstep 3\nshell echo $INSTANCE; exit 3\nstep 2\nattach\ncontinue\n"
        told = subprocess.run(
            self.command, cwd=self.folder, input=typed, capture_output=True, text=True, check=True
        ).stdout
        for expected in (
            "matches the report",
            "before step 3",
            "app-0\nThe command exited with status 3",
            "before step 2",
            "with --debugger",
            "The run has failed",
        ):
            self.assertIn(expected, told)
        self.assertNotIn("differed", told)


class App(AppCase):
    def test_the_example_of_the_readme_loses_records_until_it_flushes(self):
        found = self.app(
            1,
            *EXAMPLE.options,
            "--faults",
            "kill",
            "--runs",
            4,
            "--junit",
            "junit.xml",
            "--",
            *EXAMPLE.command,
        )
        self.assertRegex(
            found["failure"]["text"],
            r"it committed offset \d+ of orders-\d, and was killed before it had written",
        )
        self.assertIn("<failure", (self.folder / "junit.xml").read_text())
        page = (self.folder / found["failure"]["report"]).read_text()
        for part in ("billed record-", '"OffsetCommit"', "flush()"):
            self.assertIn(part, page)
        text = re.sub(r"(?s)<script.*?</script>", "", page)
        self.assertRegex(text, r"<samp>billed record-\d+</samp>")
        self.assertRegex(text, r"key-\d.{,30}invoice for record-\d+")
        self.assertNotIn("auto.commit", found["failure"]["fix"])
        # If the kill comes before the commit's response, the next process's commit is a step too.
        self.assertRegex(
            "; ".join(found["failure"]["history"]["run"]),
            r"^fetched it; committed offset \d+"
            r"(; was killed|, without a response; was killed(; committed offset \d+)?)$",
        )
        self.assertRegex(found["failure"]["stack"]["frames"][0], r"app.py:\d+ .*consumer.commit")
        self.assertIn(
            "event for event",
            self.call(1, "run", found["failure"]["report"], "--allow-commands").text,
        )
        (self.folder / "fixed.py").write_text(
            EXAMPLE.command[1].read_text().replace("producer.poll(0)", "producer.flush()")
        )
        held = self.app(NO_FAILURE, *EXAMPLE.options, "--runs", 18, "--", PYTHON, "fixed.py")
        self.assertTrue(held["deterministic"])
        self.assertEqual(
            ([name for name, row in held["faults"].items() if not row["runs"]], held["untried"]),
            (["storm"], []),
        )

    @pytest.mark.ci
    def test_seeds_repeat_because_the_search_sees_the_folder_of_the_report(self):
        program = "import os; assert os.listdir('out') == ['report']" + PRODUCER % "pass"
        options = ("--writes", "out", "--faults", "kill", "--runs", 1, "--out", "out/report")
        self.app(NO_FAILURE, *options, "--", PYTHON, "-c", program)
        self.assertFalse((self.folder / "out").exists())

    @pytest.mark.ci
    def test_seeds_repeat_in_python_and_c(self):
        for example in (EXAMPLE, runtimes.c(None)):
            app(
                FAULTLINE,
                self.folder,
                *example.options,
                "--runs",
                1,
                "--save",
                "app.toml",
                "--",
                *example.command,
            )
            self.assertEqual(runtimes.repeating_seeds(FAULTLINE, self.folder / "app.toml", 4), 4)

    @pytest.mark.nightly(every=3)
    def test_a_saved_scenario_is_hunted_shrunk_and_explained(self):
        self.app(
            1,
            "--reads",
            "in",
            "--writes",
            "out",
            "--faults",
            "kill",
            "--runs",
            3,
            "--save",
            "app.toml",
            "--",
            PYTHON,
            COPIER,
            "no-flush",
        )
        self.assertIn(
            "output-lost",
            self.call(
                1, "hunt", "--focus", "app.toml", "--first", "--no-reports", "--budget", "2m"
            ).text,
        )
        self.call(
            0, "shrink", "app-report", "--allow-commands", "--tries", 1, "--out", "small.toml"
        )
        self.assertEqual((self.folder / "small.toml").read_text().count("[[fault]]"), 1)
        said = self.call(
            0, "why", "small.toml", "--no-shrink", "--branches", 1, "--budget", "5s"
        ).text
        self.assertRegex(said, r"(?s)was killed.*Fix")

    @pytest.mark.ci
    def test_a_producer_must_deliver_what_it_confirms(self):
        options = (
            "--writes",
            "out",
            "--confirms",
            "confirmed",
            "--runs",
            2,
            "--faults",
            "outage",
            "--",
            PYTHON,
            "-c",
        )
        self.assertEqual(
            self.app(1, *options, PRODUCER % "producer.poll(0.1)")["failure"]["rule"], "output-lost"
        )

    @pytest.mark.nightly(every=3)
    def test_output_that_changes_with_each_run_needs_an_identity(self):
        command = (
            "--",
            "sh",
            "-c",
            'kcat -L -b localhost:9092 >/dev/null && echo "order 7 at $(date)"',
        )
        self.assertIn("--id", self.app(2, "--writes", "-", *command)["reason"])
        self.app(
            NO_FAILURE,
            "--writes",
            "-",
            "--id",
            r"order (\d+)",
            "--faults",
            "kill",
            "--runs",
            1,
            *command,
        )

    @pytest.mark.nightly(every=3)
    def test_a_crash_at_a_failed_commit_does_not_hide_the_loss_of_acks_1(self):
        source = (
            pathlib.Path(EXAMPLE.command[-1])
            .read_text()
            .replace("producer.poll(0)", "producer.flush()")
        )
        found = self.app(
            1,
            "--reads",
            "orders",
            "--writes",
            "invoices",
            "--faults",
            "cut-off",
            "--runs",
            4,
            "--",
            PYTHON,
            "-c",
            source.replace("Producer(", 'Producer({"acks": 1} | '),
        )
        self.assertEqual(found["failure"]["rule"], "output-lost")

    @pytest.mark.nightly(every=3)
    def test_input_comes_from_a_file(self):
        (self.folder / "input.txt").write_text(
            'plain\n{"key": "k", "value": {"a": 1}, "headers": {"h": "v"}}\n'
        )
        check = (
            "kcat -C -q -e -b localhost:9092 -t in -f '%k|%s|%h\\n' | grep -cxF -e '|plain|' -e "
            "'k|{\"a\":1}|h=v' | grep -x 2"
        )
        options = (
            "--reads",
            "in",
            "--writes",
            "-",
            "--input",
            "input.txt",
            "--input-time",
            "0s",
            "--runs",
            1,
            "--faults",
            "kill",
            "--",
            "sh",
            "-c",
        )
        self.assertEqual(
            self.app(NO_FAILURE, *options, check)["baseline"], {"input": 2, "output": 1}
        )
        (self.folder / "input.txt").write_text('plain\n{"value": 1, "partition": 9}\n')
        self.assertIn("input.txt:2", self.app(2, *options, check)["reason"])

    @pytest.mark.ci
    def test_what_cannot_be_tested_gets_its_fix(self):
        self.assertIn("PATH", self.app(2, "--writes", "out", "--", "no-such-program")["reason"])
        self.assertIn(
            "No module named",
            self.app(2, "--writes", "out", "--", PYTHON, "-c", "import nothing")["reason"],
        )
        self.assertEqual(
            self.app(1, "--writes", "-", "--", "echo", "no Kafka")["verdict"], "tested nothing"
        )
        self.assertIn(
            "'invoices'",
            self.app(1, "--reads", "orders", "--writes", "bills", "--", *EXAMPLE.command)["reason"],
        )
        self.assertIn(
            "did you mean 'kill'",
            self.app(2, "--writes", "out", "--faults", "kil", "--", "true")["reason"],
        )

    @pytest.mark.nightly(every=3)
    def test_no_process_outlives_faultline(self):
        for mode in ((), ("--real-time",)):
            word = f"outlives-{os.getpid()}"
            spin = f"import os; os.fork(); exec('while True: pass')  # {word}"
            with subprocess.Popen(
                [FAULTLINE, "app", *mode, "--writes", "-", "--", PYTHON, "-c", spin],
                cwd=self.folder,
                stderr=subprocess.DEVNULL,
            ) as faultline:
                await_true(
                    lambda: (
                        sum(
                            command_line_of(one).startswith(PYTHON.encode())
                            for one in processes_with(word)
                        )
                        == 2
                    )
                )
                faultline.send_signal(signal.SIGKILL)
            await_true(lambda: not processes_with(word))

    @pytest.mark.port_9092
    @pytest.mark.nightly(every=3)
    def test_real_time_finds_a_loss_and_spares_a_real_server(self):
        arguments = (
            "--real-time",
            "--reads",
            "in",
            "--writes",
            "out",
            "--faults",
            "kill",
            "--input-time",
            "1s",
            "--",
            PYTHON,
            COPIER,
            "no-flush",
        )
        with socket.create_server(("127.0.0.1", 9092)):
            self.assertIn("9092", self.app(2, *arguments)["reason"])
        found = self.app(1, *arguments)
        self.assertEqual(found["failure"]["rule"], "output-lost")
        self.assertIn("your own network and files", found["text"])
