"""Tests Kafka Streams with exactly_once_v2: its own system test, and the word count of
examples/."""

import collections
import re
import time

from bench.versus.java import BUILD, KAFKA_VERSION
from ecosystem.fixture import expect, until
from ecosystem.jvm import LOGGER, Java

EOS_VERSION = "4.2.1"  # later test jars lack StreamsEosTest
EOS_JARS = (
    *(
        f"org.apache.kafka:kafka-{name}:{EOS_VERSION}{kind}"
        for name in ("streams", "clients")
        for kind in ("", ":test")
    ),
    LOGGER,
)


def eos_test(variant, fixture):
    """`variant` is "" or "-complex"."""
    java = Java(fixture, EOS_JARS)

    def start(command, name):
        settings = {
            "bootstrap.servers": fixture.bootstrap,
            "processing.guarantee": "exactly_once_v2",
            "state.dir": fixture.cluster.directory / name,
            "session.timeout.ms": 15_000,
            "transaction.timeout.ms": 60_000,
        }
        return java.start(
            "org.apache.kafka.streams.tests.StreamsEosTest",
            fixture.properties(name, settings),
            command,
        )

    def wait_for_progress(*instances):
        before = {each: each.output().count("processed") for each in instances}
        until(
            "records to be processed",
            lambda: any(each.output().count("processed") > before[each] for each in before),
            *before,
        )

    fixture.create("data", "echo", "min", "max", "sum", "cnt", "repartition", partitions=5)
    first, second = start("process" + variant, "first"), start("process" + variant, "second")
    driver = start("run", "driver")
    wait_for_progress(first)
    with fixture.killing_brokers():
        until("the first kill", lambda: fixture.kills)
        first.kill()
        first = start("process" + variant, "first")
        until("the instance to be back", lambda: "REBALANCING -> RUNNING" in first.output(), first)
    wait_for_progress(first, second)
    driver.stop()
    count = len(fixture.read("data", "%o"))
    last = "cnt" if variant else "sum"
    until(
        "all records to be processed", lambda: len(fixture.read(last, "%o")) >= count, first, second
    )
    first.stop()
    second.stop()
    expect(
        "ALL-RECORDS-DELIVERED" in start("verify" + variant, "verifier").result(),
        "the verifier is not satisfied",
    )
    return f"{count:,} records, 1 instance killed"


def word_count(fixture):
    java = Java(
        fixture,
        (f"org.apache.kafka:kafka-streams:{KAFKA_VERSION}", LOGGER),
        BUILD.parent / "examples" / "word-count" / "WordCount.java",
    )
    lines = (BUILD.parent / "LICENSE").read_text().splitlines()
    expected = collections.Counter()

    def write():
        fixture.write("lines", lines)
        expected.update(re.findall(r"\w+", " ".join(lines).lower()))

    def all_counted():
        counts = {
            word: int(count) for word, count in map(str.split, fixture.read("counts", "%k %s"))
        }
        expect(
            all(count <= expected[word] for word, count in counts.items()),
            "a word was counted twice",
        )
        return counts == expected

    fixture.create("lines", "counts")
    application = java.start("WordCount", fixture.bootstrap)
    write()
    until("the first counts", all_counted, application)
    with fixture.killing_brokers() as each_was_killed:
        while not each_was_killed():
            write()
            time.sleep(1)
    write()
    application.kill()
    application = java.start("WordCount", fixture.bootstrap)
    write()
    until("all words to be counted", all_counted, application)
    return f"{expected.total():,} words, the application killed once"
