"""Each of these programs has a mistake that a batch or coalesced timers could hide. It posts its
input to a server. usage: hidden.py MISTAKE"""

import contextlib
import json
import os
import sys
import threading
import time
import urllib.request

from confluent_kafka import Consumer, KafkaException, TopicPartition

MISTAKE = sys.argv[1]
GROUP = {"group.id": "g", "auto.offset.reset": "earliest", "enable.auto.commit": False}
if MISTAKE == "gives-up-after-15":
    GROUP["max.poll.interval.ms"] = 900_000
consumer = Consumer({"bootstrap.servers": "localhost:9092", "session.timeout.ms": 6000} | GROUP)
failed_records, has_hesitated = 0, False


def post(value):
    try:
        return urllib.request.urlopen("http://payments:8080/charges", value, timeout=5)
    except OSError:
        return None


def is_late():
    began = time.monotonic()
    for _ in range(100):
        time.sleep(0.05)
    return time.monotonic() - began > 6


def deliver(value):
    global failed_records, has_hesitated
    if MISTAKE == "drops-if-late" and failed_records > 0 and not has_hesitated:
        has_hesitated = True
        if is_late():
            return
    if post(value):
        return

    failed_records += 1
    if MISTAKE == "drops-second-failure" and failed_records == 2:
        return
    while MISTAKE == "hangs-until-restart":
        time.sleep(60)

    attempts = 0
    while not post(value):
        attempts += 1
        if MISTAKE == "gives-up-after-2000" and attempts == 2000:
            return
        if MISTAKE == "gives-up-after-15" and attempts == 15:
            return
        for _ in range(300 if MISTAKE == "gives-up-after-15" else 1):
            time.sleep(10 if MISTAKE == "has-watchdog" else 0.1)


def watch_own_pace():
    """This is no mistake. It acts only after a record has failed, which no baseline shows."""
    while True:
        began = time.monotonic()
        time.sleep(0.5)
        if failed_records > 0 and time.monotonic() - began > 1:
            os._exit(1)


def deliver_in_groups():
    """Commits each 16 records of a poll, and forgets the rest of the poll if that fails."""
    while True:
        records = [record for record in consumer.consume(500, 1) if not record.error()]
        with contextlib.suppress(KafkaException):
            for start in range(0, len(records), 16):
                ends = {}
                for record in records[start : start + 16]:
                    deliver(json.dumps({"order": record.value().decode()}).encode())
                    ends[record.partition()] = record.offset() + 1
                offsets = [TopicPartition("in", *end) for end in ends.items()]
                consumer.commit(offsets=offsets, asynchronous=False)


consumer.subscribe(["in"])
if MISTAKE == "has-watchdog":
    threading.Thread(target=watch_own_pace, daemon=True).start()
if MISTAKE == "drops-rest-of-poll":
    deliver_in_groups()
while True:
    if (record := consumer.poll(1)) and not record.error():
        deliver(json.dumps({"order": record.value().decode()}).encode())
        with contextlib.suppress(KafkaException):
            consumer.commit(record, asynchronous=False)
