"""Tests --keep-going, accepted failures, and Ctrl-C in the phases that cannot poll for it."""

import json
import shlex
import signal
import subprocess
import time

import pytest

from applications.case import PYTHON, InProject, await_true
from applications.mistakes import app
from applications.test_systems import CHECK, READS, SERVICES
from support.program import FAULTLINE

# It repeats a send whose response was lost, and ignores one that has timed out. Its records
# leave in one request. One that an outage kept in the client would be lost without a known cause.
SENDER = """
import confluent_kafka
settings = {"bootstrap.servers": "localhost:9092", "linger.ms": 500, "message.timeout.ms": 5000}
producer = confluent_kafka.Producer(settings)
for number in range(3):
    producer.produce("out", f"item-{number}", partition=0)
producer.flush()
"""
SENDING = f"""
command = ["{PYTHON}", "send.py"]
writes = "out"
guarantee = "exactly-once"
settle = "5s"
faults = ["lost-response", "outage"]
"""
WITHOUT_STORMS = SENDING + 'skip_faults = ["storm"]\n'
# Each kind of error makes it wait for ever, in one of two places.
STALLER = """
import threading, urllib.error, urllib.request, confluent_kafka
def after_status(): threading.Event().wait()
def after_reset(): threading.Event().wait()
consumer = confluent_kafka.Consumer({"bootstrap.servers": "localhost:9092", "group.id": "g",
    "auto.offset.reset": "earliest", "enable.auto.offset.store": False})
consumer.subscribe(["in"])
while True:
    if (message := consumer.poll(1)) and not message.error():
        try:
            urllib.request.urlopen("http://pay:80/charges", message.value()).read()
        except urllib.error.HTTPError:
            after_status()
        except OSError:
            after_reset()
        consumer.store_offsets(message)
"""
STALLING = f"""
command = ["{PYTHON}", "stall.py"]
reads = "in"
with = "http://pay:80"
writes = "pay:POST /charges"
records = 6
settle = "1m"
faults = ["lost-response", "error-response"]
"""


class KnownFailures(InProject):
    def search(self, status, keys, *options):
        self.write("faultline.toml", keys)
        result = app(FAULTLINE, self.folder, *options)
        self.assertEqual(result["status"], status, result["text"])
        return result

    @pytest.mark.ci
    def test_each_of_two_mistakes_is_reported_once_and_can_be_accepted(self):
        self.write("send.py", SENDER)
        found = self.search(1, WITHOUT_STORMS, "--keep-going", "--junit", "junit.xml")
        lost, doubled = found["failures"]
        self.assertEqual((lost["rule"], doubled["rule"]), ("output-lost", "output-duplicated"))
        self.assertIn(doubled["accept"], found["text"])
        self.assertTrue((self.folder / "app-report/failure-2/report.html").exists())
        self.assertEqual((self.folder / "junit.xml").read_text().count("<failure "), 2)

        self.write("send.py", "import time\ntime.sleep(1)" + SENDER)
        rest = self.search(1, WITHOUT_STORMS + doubled["accept"])
        self.assertEqual(rest["failure"]["id"], lost["id"])
        self.assertFalse((self.folder / "app-report/failure-2").exists())

        self.write("send.py", SENDER.replace("5000", '5000, "enable.idempotence": True'))
        fixed = self.search(0, WITHOUT_STORMS + lost["accept"] + doubled["accept"])
        self.assertEqual(fixed["verdict"], "exactly-once held except for 1 accepted failure")
        self.assertEqual([one["no_longer_occurs"] for one in fixed["accepted"]], [False, True])

    @pytest.mark.nightly(every=3)
    def test_workers_shards_and_tests_agree(self):
        self.write("send.py", SENDER)
        keys = "[test.one]" + SENDING
        one, other = (self.search(1, keys, "--keep-going", "--jobs", jobs) for jobs in (1, 3))
        self.assertEqual((len(one["failures"]), one["failures"]), (2, other["failures"]))

        keys += "".join(failure["accept"] for failure in one["failures"])
        for part in "12":
            self.write(part, json.dumps(self.search(0, keys, "--shard", f"{part}/2")))
        merged = app(FAULTLINE, self.folder, "--merge", "1", "2")
        self.assertEqual(merged["verdict"], "exactly-once held except for 2 accepted failures")

        both = self.search(1, keys + "[test.two]" + SENDING, "--faults", "lost-response")["tests"]
        self.assertEqual([test["exit_code"] for test in both.values()], [0, 1])
        self.assertFalse(any(table["no_longer_occurs"] for table in both["one"]["accepted"]))

    @pytest.mark.nightly(every=3)
    def test_an_accepted_stall_does_not_hide_one_elsewhere(self):
        self.write("stall.py", STALLER)
        first = self.search(3, STALLING)["failure"]["accept"]
        self.write("stall.py", "# Each line has moved." + STALLER)
        (second,) = self.search(3, STALLING + first, "--keep-going")["failures"]
        for place in "after_status", "after_reset":
            self.assertNotEqual(place in first, place in second["accept"])

    @pytest.mark.nightly(every=3)
    def test_an_accepted_check_does_not_hide_another(self):
        keys = SERVICES + READS + CHECK + CHECK.replace("no leak", "again")
        keys += 'environment.WORDS = "overtaken"\nfaults = "late-request"\nsettle = "3m"\n'
        first = self.search(1, keys)["failure"]
        second = self.search(1, keys + first["accept"])["failure"]
        self.assertEqual({first["check"], second["check"]}, {"no leak", "again"})


class Interruption(InProject):
    def interrupt_at(self, path, status):
        command = FAULTLINE, "app", "--json", "--junit", "junit.xml"
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE) as search:
            self.addCleanup(search.kill)
            await_true((self.folder / path).exists)
            search.send_signal(signal.SIGINT)
            sent = time.monotonic()
            output, _ = search.communicate()
        self.assertLess(time.monotonic() - sent, 2)
        self.assertEqual(search.returncode, status)
        return json.loads(output)

    @pytest.mark.ci
    def test_in_a_baseline(self):
        self.write("send.py", "while True: pass")
        self.write("faultline.toml", SENDING)
        self.assertEqual(self.interrupt_at("app-report", 130)["verdict"], "incomplete")
        self.assertIn('<error type="incomplete"', (self.folder / "junit.xml").read_text())

    @pytest.mark.nightly(every=3)
    def test_before_a_slow_report_it_keeps_the_failure_and_begins_no_other_test(self):
        self.write("send.py", SENDER + "sum(range(10**8))")
        self.write("faultline.toml", SENDING + "[test.one]\n[test.two]\n")
        result = self.interrupt_at("app-report-one/scenario.toml", 1)
        self.assertEqual(list(result["tests"]), ["one"])
        self.assertIn("<failure ", (self.folder / "junit-one.xml").read_text())
        self.command(1, *shlex.split(result["failure"]["command"])[1:])
