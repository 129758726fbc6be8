"""Compares the batches that a broker acknowledges with those that Kafka's Java client reads."""

import collections
import contextlib
import os
import random

import pytest
import wire
from broker import Broker
from java_formats import generated_batches
from java_formats.ask_java import ask_java
from java_formats.generated_batches import CODECS

from bench.versus.java import KAFKA_VERSION, fetch_jars

pytestmark = [pytest.mark.ci, pytest.mark.needs("java", "mvn")]

SEED = int(os.environ.get("FAULTLINE_SEED", "1"))


def read_in_java(batches):
    jars = fetch_jars((f"org.apache.kafka:kafka-clients:{KAFKA_VERSION}",))
    return ask_java("ReadBatches.java", batches, class_path=jars.class_path)


def stored_by_broker(batches, compression_type):
    """Returns what the broker serves for each batch, or None if it has refused the batch."""
    with Broker() as broker, contextlib.closing(wire.Connection(broker.address)) as connection:
        settings = [("compression.type", compression_type), ("max.message.bytes", "10000000")]
        assert wire.Client(broker.address).create("t", settings) == 0
        served = []
        for batch in batches:
            response = connection.ask(wire.produce(b"t", [batch], acks=1))
            error, offset = wire.produced(b"t", response)
            fetched = None if error else connection.ask(wire.fetch(b"t", [offset], most=1))
            served.append(fetched and fetched[45:])
        return served


def compare(cases):
    """Returns the acknowledged cases. A topic that stores them uncompressed shows which records
    the broker has read, and Java must read the same ones from the producer's batch."""
    batches = [case.batch for case in cases]
    stored = stored_by_broker(batches, "uncompressed")
    taken = [row for row in zip(cases, batches, stored, strict=True) if row[2]]
    digests = read_in_java([batch for _, *both in taken for batch in both])
    wrong = [
        f"{case.codec}, {case.name}: {sent if sent.startswith('!') else 'other records'}"
        for (case, _, _), sent, ours in zip(taken, digests[::2], digests[1::2], strict=True)
        if sent != ours or sent.startswith("!")
    ]
    assert not wrong, f"{len(wrong)} of {len(taken)} acknowledged batches:\n" + "\n".join(wrong)
    return [case for case, _, _ in taken]


def test_the_batches_of_real_clients_are_acknowledged():
    cases = list(generated_batches.usual(random.Random(SEED)))
    assert [case[:2] for case in set(cases) - set(compare(cases))] == []


def test_java_reads_each_odd_batch_that_is_acknowledged():
    taken = compare(list(generated_batches.odd(random.Random(SEED))))
    assert {case.codec for case in taken} == set(CODECS)


def test_java_reads_each_mutated_batch_that_is_acknowledged():
    taken = compare(list(generated_batches.mutated(random.Random(SEED), rounds=5)))
    counts = collections.Counter(case.codec for case in taken)
    assert min(counts[codec] for codec in CODECS) >= 10, counts


def test_java_reads_what_the_broker_compresses():
    cases = generated_batches.usual(random.Random(SEED))
    batches = [case.batch for case in cases if case.codec == "none"]
    stored = [batch for codec in CODECS[1:] for batch in stored_by_broker(batches, codec)]
    digests = read_in_java(batches + stored)
    assert digests == digests[: len(batches)] * len(CODECS)
    assert not any(digest.startswith("!") for digest in digests)
