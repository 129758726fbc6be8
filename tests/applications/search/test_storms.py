"""Tests the report of a storm that has failed."""

import json

import pytest

from applications.case import PYTHON, InProject

INCOMPLETE = 6
# After its fifth broken connection, it acknowledges its pending entries without their work.
WORKER = """
import redis
server, position, broken = redis.Redis(socket_timeout=None, retry=None), "0", 0
while True:
    try:
        found = server.xreadgroup("billing", "one", {"orders": position}, block=5000)
        for number, fields in found[0][1] if found else []:
            if position == ">" or broken < 5:
                print(*fields.values(), flush=True)
            server.xack("orders", "billing", number)
        position = ">"
    except redis.RedisError:
        position, broken = "0", broken + 1
"""
WORKING = f"""
command = ["{PYTHON}", "work.py"]
with = "redis"
setup = "redis:xgroup create orders billing 0 mkstream"
reads = "redis:orders"
writes = "-"
id = "input"
settle = "1m"
faults = ["lost-response", "storm"]
"""
LOST_ACK = """
[[fault]]
id = "{}"
at = "0s"
kind = "lost_response"
node = "actor"
when = "after ack"
request = "redis-0: XACK orders"
"""


@pytest.mark.nightly(every=3)
@pytest.mark.needs("redis-server")
class FailedStorm(InProject):
    def setUp(self):
        super().setUp()
        self.write("work.py", WORKER)
        self.write("faultline.toml", WORKING)

    def test_the_report_says_what_the_triage_has_left_out_and_has_the_baseline_in_order(self):
        text = self.app(1, "--keep-going", "--runs", 12)["text"]
        self.assertLess(text.index("\n  printed it"), text.index("\n  acknowledged it with XACK"))
        self.assertRegex(text, r"Reduced from a storm with \d\d faults more")

    def test_two_faults_that_wait_for_one_request_are_recorded_when_they_hit(self):
        self.app(INCOMPLETE, "--runs", 1, "--save", "saved.toml")
        saved = (self.folder / "saved.toml").read_text().partition("[chaos]")[0]
        self.write("two.toml", saved + LOST_ACK.format("first") + LOST_ACK.format("second"))
        self.command(0, "run", "two.toml", "--history", "history.jsonl")
        events = map(json.loads, (self.folder / "history.jsonl").read_text().splitlines())
        first, second = (one["time"] for one in events if one.get("f") == "lost_response")
        self.assertLess(first, second)


# It acknowledges an entry without its output if the helper has not rendered it within 5 ms.
IMPATIENT = """
import queue, redis, threading, time
server, jobs, rendered = redis.Redis(socket_timeout=None, retry=None), queue.SimpleQueue(), {}
def render():
    while True:
        number, fields = jobs.get()
        rendered[number] = fields
threading.Thread(target=render, daemon=True).start()
position = "0"
while True:
    found = server.xreadgroup("billing", "one", {"orders": position}, block=5000)
    for number, fields in found[0][1] if found else []:
        jobs.put((number, fields))
        for _ in range(5):
            time.sleep(0.001)
        if number in rendered:
            print(*fields.values(), flush=True)
        server.xack("orders", "billing", number)
    position = ">"
"""


@pytest.mark.ci
@pytest.mark.needs("redis-server")
class LateThread(InProject):
    def test_a_storm_finds_a_race_between_threads(self):
        self.write("work.py", IMPATIENT)
        self.write("faultline.toml", WORKING.replace('"lost-response", "storm"', '"storm"'))
        self.assertIn("had its threads 'Thread- (rende' late", self.app(1, "--runs", 2)["text"])
