"""Tests share groups with the Java client, librdkafka and Kafka's tools. Each client has a program:

PROGRAM ADDRESSES TOPIC [ACQUIRE_MODE]
    Works in the share group TOPIC until it is killed, and prints `VALUE COUNT` for each
    delivery. It accepts a value that begins with `good`, rejects `bad`, releases `retry` once
    and `poison` always. The Java program renews `slow` for longer than a lock lasts.
"""

import contextlib
import time

from bench.versus.java import KAFKA
from ecosystem.admin_tools import Terminal
from ecosystem.clients import PROGRAMS, python_with
from ecosystem.differential.compare import kafkas_messages
from ecosystem.differential.dialogue import Dialogue, has_no_error
from ecosystem.differential.queues import changes
from ecosystem.fixture import expect, expect_exactly_once, until
from ecosystem.jvm import LOGGER, SOURCES, Java, start_tool
from ecosystem.security import CONFLUENT_KAFKA

JOBS, DEAD_LETTERS = "jobs", "dlq.jobs"
SHARE_GROUPS = "consumer.group.ShareGroupCommand"
DELIVERIES = {"good": 1, "bad": 1, "retry": 2, "poison": 5}
GROUP_SETTINGS = {
    "share.auto.offset.reset": "earliest",
    "share.record.lock.duration.ms": 15_000,
    "errors.deadletterqueue.topic.name": DEAD_LETTERS,
    "errors.deadletterqueue.copy.record.enable": "true",
}


def call_any(fixture, api, version, **values):
    """The first response of a broker that has no error, or None."""
    for address in fixture.cluster.addresses.values():
        with contextlib.closing(Dialogue(address, kafkas_messages(), JOBS)) as d:
            if has_no_error(response := d.call(api, version, **values)):
                return response
    return None


def has_no_lag(fixture):
    groups = [dict(group_id=JOBS, topics=None)]
    response = call_any(fixture, "DescribeShareGroupOffsets", 1, groups=groups)
    topics = response and response["groups"][0].get("topics")
    return topics and all(each.get("lag") == 0 for each in topics[0]["partitions"])


def create_queue(fixture, partitions):
    resources = changes(JOBS, GROUP_SETTINGS)
    expect(
        call_any(fixture, "IncrementalAlterConfigs", 1, resources=resources),
        "the group's settings were refused",
    )
    fixture.create(DEAD_LETTERS, settings=["errors.deadletterqueue.group.enable=true"])
    fixture.create(JOBS, partitions=partitions)


def deliveries(workers):
    return [line for worker in workers for line in worker.output().splitlines()]


def work_without_faults(fixture, workers):
    """Each record is delivered exactly as often as its value asks for."""
    values = {f"{kind}-{n}": count for n in range(30) for kind, count in DELIVERIES.items()}
    values["slow"] = 1
    for partition in range(3):
        fixture.write(JOBS, list(values)[partition::3], partition)
    until("a lag of 0", lambda: has_no_lag(fixture), *workers)
    expected = [f"{value} {n + 1}" for value, count in values.items() for n in range(count)]
    expect_exactly_once(expected, deliveries(workers))

    dead = [value for value in values if value.startswith(("bad", "poison"))]
    until("the dead letters", lambda: len(fixture.read(DEAD_LETTERS)) >= len(dead))
    expect_exactly_once(dead, fixture.read(DEAD_LETTERS))
    return f"{len(expected)} deliveries and {len(dead)} dead letters without faults"


def work_through_kills(fixture, workers):
    """No record is lost, and none that was finished before the kills comes again."""
    finished, written = deliveries(workers), []
    with fixture.killing_brokers() as each_was_killed:
        while not each_was_killed():
            values = [f"good-later-{len(written) + n}" for n in range(30)]
            fixture.write(JOBS, values)
            written += values
            time.sleep(0.2)
    until("a lag of 0 after the kills", lambda: has_no_lag(fixture), *workers)

    lines = deliveries(workers)
    expect_exactly_once(finished, [line for line in lines if "later" not in line])
    later = [line.split()[0] for line in lines if "later" in line]
    expect_exactly_once(written, set(later))
    return f"{len(later)} deliveries of {len(written)} records"


def java(fixture):
    program = Java(fixture, (*KAFKA, LOGGER), SOURCES / "ShareWorker.java")
    modes = "batch_optimized", "record_limit"
    return [program.start("ShareWorker", fixture.bootstrap, JOBS, mode) for mode in modes]


def confluent_kafka(fixture):
    program = python_with(CONFLUENT_KAFKA), PROGRAMS / "share_worker.py"
    return [fixture.start("worker", *program, fixture.bootstrap, JOBS) for _ in range(2)]


def work(start_workers, fixture):
    create_queue(fixture, partitions=3)
    workers = start_workers(fixture)
    return f"{work_without_faults(fixture, workers)}, then {work_through_kills(fixture, workers)}"


def tools(fixture):
    terminal, group = Terminal(fixture), f"--group {JOBS}"
    both = f"{group} --topic {JOBS}"
    create_queue(fixture, partitions=1)
    fixture.write(JOBS, range(10))
    member = start_tool(fixture, "VerifiableShareConsumer", "--topic", JOBS, "--group-id", JOBS)
    until("a lag of 0", lambda: has_no_lag(fixture), member)
    terminal.type("GroupsCommand", "--list --share", "jobs Share share")
    terminal.type(SHARE_GROUPS, "--list --state stable", "^GROUP STATE jobs Stable$")
    terminal.type(SHARE_GROUPS, f"--describe {group} --state", "Stable 1$")
    terminal.type(SHARE_GROUPS, f"--describe {group} --members --verbose", "jobs:0$")
    terminal.type(SHARE_GROUPS, f"--describe {group} --offsets", r"jobs jobs 0 \d+ 0$")
    member.stop()

    terminal.type(SHARE_GROUPS, f"--reset-offsets {both} --to-earliest --execute", "jobs jobs 0 0$")
    terminal.type(SHARE_GROUPS, f"--describe {group}", "jobs jobs 0 0 10$")
    terminal.type(
        "consumer.ConsoleShareConsumer", f"{both} --max-messages 10", "0 1 2 3 4 5 6 7 8 9"
    )
    terminal.type(SHARE_GROUPS, f"--delete-offsets {both}", "jobs Successful")
    terminal.type("ShareConsumerPerformance", f"{both} --num-records 10 --timeout 60000", ", 10, ")
    terminal.type(SHARE_GROUPS, f"--delete {group}", "was successful")
    terminal.type(SHARE_GROUPS, "--list", "^$")
    # Share groups have records in this topic, which the formatter must be able to skip.
    terminal.decode("__consumer_offsets", "Offsets", "")
    return terminal.evidence()
