"""Runs the Java clients of Kafka's own system tests in the same way as those tests do."""

import re

from bench.versus.clusters import NODES
from ecosystem.fixture import expect, expect_exactly_once, until
from ecosystem.jvm import TOOLS, Java, start_tool


def events(process, name):
    return [event for event in process.events() if event["name"] == name]


def start_copier(fixture, partition):
    # A copier waits 60 s for its offset before it fences its predecessor, whose transaction must
    # time out sooner.
    return Java(fixture, TOOLS).start(
        "org.apache.kafka.tools.TransactionalMessageCopier",
        "--broker-list",
        fixture.bootstrap,
        "--input-topic",
        "in",
        "--input-partition",
        partition,
        "--output-topic",
        "out",
        "--consumer-group",
        "copiers",
        "--transaction-size",
        50,
        "--transactional-id",
        f"copier-{partition}",
        "--enable-random-aborts",
        "--transaction-timeout",
        40_000,
    )


def copy_with_a_kill(fixture, partitions):
    """Copies what is new in the input. Returns how many copiers were killed in the middle of their
    work."""
    successors, killed = [], 0
    for partition, process in [(each, start_copier(fixture, each)) for each in partitions]:
        until(
            "a copier's progress",
            lambda: any(event.get("consumed", 0) >= 500 for event in process.events()),
            process,
        )
        killed += process.running()
        process.kill()
        successors.append(start_copier(fixture, partition))
    for process in successors:
        process.result()
    return killed


def copier(fixture):
    partitions, each_round, total, killed = range(2), 10_000, 0, 0
    fixture.create("in", "out", partitions=len(partitions))
    with fixture.killing_brokers() as each_was_killed:
        while not each_was_killed():
            for partition in partitions:
                fixture.write(
                    "in", range(total + partition, total + each_round, len(partitions)), partition
                )
            total += each_round
            killed += copy_with_a_kill(fixture, partitions)
    copies = [line.split() for line in fixture.read("out", "%p %s")]
    expect_exactly_once(range(total), (value for _, value in copies))
    for partition in partitions:
        values = [int(value) for index, value in copies if int(index) == partition]
        expect(values == sorted(values), f"partition {partition} of the copy is out of order")
    return (
        f"{total:,} records, {fixture.count_aborted('out'):,} aborted ones hidden, {killed} "
        "copiers killed"
    )


def expect_commits_respected(consumers):
    """After an assignment a member never reads below an offset whose commit was acknowledged before
    that assignment."""
    timeline = sorted(
        ((event, consumer) for consumer in consumers for event in consumer.events()),
        key=lambda pair: pair[0]["timestamp"],
    )
    committed, floors = {}, {}
    for event, consumer in timeline:
        if event["name"] == "offsets_committed" and event["success"]:
            committed.update((each["partition"], each["offset"]) for each in event["offsets"])
        elif event["name"] == "partitions_assigned":
            floors.update(
                ((consumer, each["partition"]), committed.get(each["partition"], 0))
                for each in event["partitions"]
            )
        elif event["name"] == "record_data":
            floor = floors[consumer, event["partition"]]
            expect(
                event["offset"] >= floor, f"a member read {event} although {floor} was committed"
            )
    expect(committed, "no commit succeeded")


def verifiable(protocol, fixture):
    def join():
        session = ["--session-timeout", 10_000] if protocol == "classic" else []
        member = start_tool(
            fixture,
            "VerifiableConsumer",
            "--topic",
            "events",
            "--group-id",
            "readers",
            "--verbose",
            "--group-protocol",
            protocol,
            *session,
        )
        until("a new member's first commit", lambda: events(member, "offsets_committed"), member)
        return member

    def records(name, *processes):
        return {
            (each["partition"], each["offset"], each["value"])
            for process in processes
            for each in events(process, name)
        }

    fixture.create("events", partitions=6)
    producer = start_tool(
        fixture,
        "VerifiableProducer",
        "--topic",
        "events",
        "--throughput",
        50,
        "--repeating-keys",
        100,
    )
    members = [join(), join()]
    with fixture.killing_brokers():
        until("the first kill", lambda: fixture.kills)
        members[0].kill()
        members.append(join())
    producer.stop()
    acknowledged = records("producer_send_success", producer)
    expect(acknowledged, "no record was acknowledged")
    until(
        "all acknowledged records to be read",
        lambda: acknowledged <= records("record_data", *members),
        *members[1:],
    )
    expect_commits_respected(members)
    return f"{len(acknowledged):,} records, 1 member killed"


def compaction(fixture):
    tester = start_tool(
        fixture,
        "LogCompactionTester",
        "--messages",
        300_000,
        "--duplicates",
        10,
        "--percent-deletes",
        10,
        "--sleep",
        60,
    )
    until("all records to be written", lambda: "Sleeping for" in tester.output(), tester)
    # while the logs are cleaned; the tester takes a pause in reading for the end of the log
    fixture.kill_each_broker()
    output = tester.result()
    expect("Data verification is completed" in output, "the tester has not verified its data")
    written, left = map(int, re.search(r"(\d+) rows of data produced, (\d+) rows", output).groups())
    expect(left < written / 2, f"{left:,} of {written:,} records are still there")
    return f"{written:,} records compacted to {left:,}"


def java_client(fixture):
    count = 50_000
    fixture.create("load")
    fixture.create("probe", partitions=1)
    start_tool(
        fixture,
        "ProducerPerformance",
        "--topic",
        "load",
        "--num-records",
        count,
        "--record-size",
        100,
        "--throughput",
        -1,
        "--transaction-duration-ms",
        100,
    ).result()
    report = start_tool(
        fixture,
        "ConsumerPerformance",
        "--topic",
        "load",
        "--num-records",
        count,
        "--timeout",
        60_000,
    ).result()
    expect(f", {count}," in report, f"ConsumerPerformance has not read {count} records")
    features = (
        "offsets-for-times",
        "cluster-id",
        "create-topics",
        "describe-configs",
        "idempotent-producer",
    )
    start_tool(
        fixture,
        "ClientCompatibilityTest",
        "--topic",
        "probe",
        "--num-cluster-nodes",
        len(NODES),
        "--expect-record-too-large-exception=false",
        "--describe-acls-supported=true",
        *(f"--{feature}-supported=true" for feature in features),
    ).result()
    return f"{count:,} records, all features"
