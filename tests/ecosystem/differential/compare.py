"""Sends the requests of all cases to one broker, and compares the responses with those that Apache
Kafka has given.

kafka.jsonl has Kafka's responses. On Kafka the test checks that file, or renews it if REWRITE=1 is
set. On Faultline each difference has to be in differences.toml, and each entry there has to be a
difference.
"""

import contextlib
import fnmatch
import functools
import json
import os
import tomllib
from pathlib import Path

from bench.versus.clusters import Kafka
from bench.versus.java import fetch_jars
from ecosystem.differential import (
    cases_admin,
    cases_decoder,
    cases_groups,
    cases_records,
    cases_share_groups,
    cases_share_records,
    cases_share_sessions,
    cases_transactions,
)
from ecosystem.differential.dialogue import Dialogue, has_no_error
from ecosystem.differential.messages import Messages
from ecosystem.fixture import expect

CASES = [
    *cases_decoder.CASES,
    *cases_records.CASES,
    *cases_groups.CASES,
    *cases_transactions.CASES,
    *cases_admin.CASES,
    *cases_share_records.CASES,
    *cases_share_sessions.CASES,
    *cases_share_groups.CASES,
]
KAFKAS_RESPONSES = Path(__file__).with_name("kafka.jsonl")
DIFFERENCES = Path(__file__).with_name("differences.toml")
SETTINGS = (
    "offsets.topic.replication.factor=1",
    "offsets.topic.num.partitions=1",
    "transaction.state.log.replication.factor=1",
    "transaction.state.log.min.isr=1",
    "transaction.state.log.num.partitions=1",
    "group.initial.rebalance.delay.ms=0",
    "group.share.min.record.lock.duration.ms=1000",
    f"group.share.max.size={cases_share_groups.MEMBERS_MAX}",
    f"group.share.max.share.sessions={cases_share_sessions.SESSIONS_MAX}",
    # the records of the cases are years old
    "log.retention.ms=-1",
    "log.roll.ms=3000000000000",
)
KAFKAS_SETTINGS = (
    "share.coordinator.state.topic.replication.factor=1",
    "share.coordinator.state.topic.min.isr=1",
    "share.coordinator.state.topic.num.partitions=1",
)


@functools.cache
def kafkas_messages():
    return Messages(next(Path(fetch_jars().class_path).parent.glob("kafka-clients-*.jar")))


def collect(address):
    """Returns the responses by their labels."""
    messages = kafkas_messages()
    with contextlib.closing(Dialogue(address, messages, "start")) as d:
        for kind in (0, 1):
            d.until(has_no_error, "FindCoordinator", 3, key="start", key_type=kind)
        d.until(has_no_error, "OffsetFetch", 7, group_id="start")
        d.until(
            has_no_error, "InitProducerId", 4, transactional_id="start", transaction_timeout_ms=1000
        )
    responses = {}
    for case in CASES:
        with contextlib.closing(Dialogue(address, messages, case.__name__)) as d:
            case(d)
            responses |= d.responses
    return responses


def differing_fields(ours, theirs, name="response"):
    if isinstance(ours, dict) and isinstance(theirs, dict):
        if "connection" in ours.keys() ^ theirs.keys():
            return {"connection"}
        return {
            field
            for key in ours | theirs
            for field in differing_fields(ours.get(key, ...), theirs.get(key, ...), key)
        }
    if isinstance(ours, list) and isinstance(theirs, list) and len(ours) == len(theirs):
        return {field for pair in zip(ours, theirs) for field in differing_fields(*pair, name)}
    return set() if ours == theirs else {name}


def listed_differences():
    """Pairs of patterns: for the label of a request, and for the fields in which its responses may
    differ."""
    entries = tomllib.loads(DIFFERENCES.read_text())["difference"]
    return [(label, entry["fields"]) for entry in entries for label in entry["requests"]]


def compare(fixture, responses, listed):
    kafkas = dict(json.loads(line) for line in KAFKAS_RESPONSES.read_text().splitlines())
    differences = {
        label: fields
        for label in kafkas | responses
        if (fields := differing_fields(responses.get(label), kafkas.get(label)))
    }

    def is_listed(label, field):
        return any(
            fnmatch.fnmatchcase(field, allowed)
            for pattern, fields in listed
            if fnmatch.fnmatchcase(label, pattern)
            for allowed in fields
        )

    unlisted = [
        label
        for label, fields in differences.items()
        if not all(is_listed(label, field) for field in fields)
    ]
    report = fixture.file(
        "unlisted.txt",
        (
            f"{label}: {sorted(differences[label])}\n  now:   {responses.get(label)}\n"
            f"  Kafka: {kafkas.get(label)}"
            for label in unlisted
        ),
    )
    expect(
        not unlisted,
        f"{len(unlisted)} responses differ from Kafka's and are not listed in "
        f"{DIFFERENCES.name}; see {report}",
    )
    stale = [
        pattern
        for pattern, _ in listed
        if not any(fnmatch.fnmatchcase(label, pattern) for label in differences)
    ]
    expect(
        not stale,
        f"{DIFFERENCES.name} lists requests that get the same response as from Kafka: {stale}",
    )
    return f"{len(responses)} requests" + (
        f", {len(differences)} listed differences" if differences else ""
    )


def differential(fixture):
    responses = collect(fixture.bootstrap)
    is_kafka = isinstance(fixture.cluster, Kafka)
    if is_kafka and os.environ.get("REWRITE"):
        KAFKAS_RESPONSES.write_text(
            "".join(json.dumps(pair, separators=(",", ":")) + "\n" for pair in responses.items())
        )
    return compare(fixture, responses, [] if is_kafka else listed_differences())
