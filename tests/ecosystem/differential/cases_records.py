"""Tests Produce, Fetch, ListOffsets, DeleteRecords and OffsetForLeaderEpoch."""

import gzip

from ecosystem.differential.batches import (
    APPEND_TIME,
    CONTROL,
    DELETE_HORIZON,
    FUTURE,
    GZIP,
    PAST,
    TRANSACTIONAL,
)
from ecosystem.differential.batches import batch, blob, record, signed

ABSENT = "absent", bytes([7] * 16)


def produce(d, label, topic, records, version=11, index=0, acks=-1, **more):
    data = [
        dict(name=topic[0], topic_id=topic[1], partition_data=[dict(index=index, records=records)])
    ]
    response = d.call("Produce", version, acks=acks, timeout_ms=10_000, topic_data=data, **more)
    return d.note(label, response) if label else response


def fetch(d, label, topic, offset=0, version=12, wanted=(), **more):
    partition = dict(fetch_offset=offset, partition_max_bytes=1 << 20) | dict(wanted)
    return d.ask(
        label,
        "Fetch",
        version,
        topics=[dict(topic=topic[0], topic_id=topic[1], partitions=[partition])],
        **more,
    )


def list_offsets(d, label, topic, timestamp, version=9, wanted=(), **more):
    partitions = [dict(timestamp=timestamp) | dict(wanted)]
    return d.ask(
        label,
        "ListOffsets",
        version,
        replica_id=-1,
        timeout_ms=5000,
        topics=[dict(name=topic[0], partitions=partitions)],
        **more,
    )


def batches(d):
    """Each batch has a partition of its own, so that one difference does not move the offsets of
    the others."""
    two = record(0), record(1)
    odd = {
        "plain": batch(),
        "gzip": batch(*two, attributes=GZIP),
        "no key and no value": batch(record(key=None, value=None)),
        "a header without a value": batch(record(headers=signed(1) + blob(b"h") + blob(None))),
        "a header without a key": batch(record(headers=signed(1) + blob(None) + blob(b"v"))),
        "a header with a value of length -2": batch(
            record(headers=signed(1) + blob(b"h") + signed(-2))
        ),
        "a negative count of headers": batch(record(headers=signed(-1))),
        "a key of length -2": batch(record(key=-2)),
        "bytes behind the headers": batch(record(headers=b"\0\0")),
        "attributes of a record": batch(record(attributes=5)),
        "bytes behind the records": batch(body=record() + b"\0"),
        "a byte behind the batch": batch() + b"\0",
        "a cut batch behind the batch": batch() + batch()[:30],
        "two batches": batch() * 2,
        "a cut batch": batch()[:-1],
        "half a header": batch()[:10],
        "no bytes": b"",
        "a wrong checksum": batch(checksum=1),
        "version 1": batch(magic=1),
        "version 3": batch(magic=3),
        "no records": batch(body=b"", count=0, last=-1),
        "too high a count": batch(count=2, last=1),
        "too low a count": batch(*two, count=1, last=0),
        "a wrong last offset": batch(last=5),
        "a base offset": batch(base=9),
        "a leader epoch": batch(epoch=9),
        "offsets with a gap": batch(record(0), record(5)),
        "gzip and offsets with a gap": batch(record(0), record(5), attributes=GZIP),
        "gzip that is none": batch(attributes=GZIP, body=b"nonsense"),
        "gzip in two members": batch(
            *two, attributes=GZIP, body=gzip.compress(two[0]) + gzip.compress(two[1])
        ),
        "gzip and spare bytes": batch(attributes=GZIP, body=gzip.compress(record()) + b"\0\0"),
        "codec 7": batch(attributes=7),
        "a control batch": batch(attributes=CONTROL),
        "a delete horizon": batch(attributes=DELETE_HORIZON),
        "an unknown attribute": batch(attributes=1 << 9),
        "append time": batch(attributes=APPEND_TIME),
        "no time": batch(time=-1),
        "a negative time": batch(time=-5),
        "a wrong greatest time": batch(max_time=5),
        "a time far ahead": batch(time=FUTURE),
        "two times far ahead": batch(
            *(record(index, later=index % 2 * FUTURE) for index in range(4))
        ),
        "gzip and a time far ahead": batch(record(0), record(1, later=FUTURE), attributes=GZIP),
        "too large": batch(record(value=bytes(3000))),
        "a sequence without a producer": batch(producer=(-1, 0, 5)),
        "producer -2": batch(producer=(-2, -1, -1)),
        "transactional without a producer": batch(attributes=TRANSACTIONAL),
    }
    topic = d.topic(partitions=len(odd), max_message_bytes=2000)
    for index, (label, records) in enumerate(odd.items()):
        produce(d, label, topic, records, index=index)
        fetch(d, f"{label}, read", topic, wanted={"partition": index})


def producing(d):
    topic, compacted = d.topic(), d.topic("-compacted", cleanup_policy="compact")
    stamped, packed = (
        d.topic("-stamped", message_timestamp_type="LogAppendTime"),
        d.topic("-packed", compression_type="gzip"),
    )
    for version in (3, 8, 13):
        produce(d, f"version {version}", topic, batch(), version)
        produce(d, f"an unknown topic in version {version}", ABSENT, batch(), version)
    produce(d, "an unknown partition", topic, batch(), index=5)
    produce(d, "a negative partition", topic, batch(), index=-1)
    produce(d, "acks=2", topic, batch(), acks=2)
    produce(d, "an internal topic", ("__consumer_offsets", None), batch())
    produce(d, "an illegal name", ("a b", None), batch())
    produce(d, "a transactional id and a plain batch", topic, batch(), transactional_id="absent")
    keyless = [record(index, key=None if index % 2 else b"k") for index in range(4)]
    produce(d, "records without keys", compacted, batch(*keyless))
    produce(d, "records without keys in version 7", compacted, batch(*keyless), 7)
    produce(d, "gzip and records without keys", compacted, batch(*keyless, attributes=GZIP))
    produce(
        d,
        "one without a key, one far ahead",
        compacted,
        batch(record(0, key=None), record(1, later=FUTURE)),
    )
    produce(d, "append time", stamped, batch(time=FUTURE))
    fetch(d, "append time, read", stamped)
    produce(d, "recompressed", packed, batch())
    fetch(d, "recompressed, read", packed)
    d.send(
        "Produce",
        7,
        acks=0,
        topic_data=[dict(name="absent", partition_data=[dict(records=batch())])],
    )
    d.note("a failure under acks=0", d.receive("Produce", 7))


def sequences(d):
    topic = d.topic()
    producer = d.ask("a new producer", "InitProducerId", 4, transactional_id=None)["producer_id"]
    for label, epoch, sequence in [
        ("a first sequence of 5", 0, 5),
        ("a first sequence of 0", 1, 0),
        ("the next", 1, 1),
        ("a duplicate", 1, 0),
        ("a gap", 1, 3),
        ("an old epoch", 0, 2),
        ("a new epoch from 1", 2, 1),
        ("a new epoch from 0", 2, 0),
        ("no sequence", 2, -1),
        ("no epoch", -1, 0),
    ]:
        response = produce(d, None, topic, batch(producer=(producer, epoch, sequence)))
        d.note(
            label,
            {"error_code": response["responses"][0]["partition_responses"][0].get("error_code", 0)},
        )
    d.ask(
        "the producers",
        "DescribeProducers",
        0,
        topics=[dict(name=topic[0], partition_indexes=[0, 1])],
    )
    produce(
        d,
        "a producer id that was not given out",
        d.topic("-other"),
        batch(producer=(123_456_789, 0, 0)),
    )
    d.ask(
        "an id without an epoch", "InitProducerId", 4, transactional_id=None, producer_id=producer
    )


def reading(d):
    topic, empty = d.topic(), d.topic("-empty")
    for later in (0, 2000, 1000):
        produce(
            d,
            None,
            topic,
            batch(record(0), record(1, later=10), time=PAST + later, max_time=PAST + later + 10),
        )
    for version in (4, 11, 18):
        fetch(d, f"version {version}", topic, 4, version)
        fetch(d, f"an unknown topic in version {version}", ABSENT, 0, version)
    for offset in (-1, 5, 6, 7):
        fetch(d, f"offset {offset}", topic, offset)
    for label, wanted in [
        ("an unknown partition", {"partition": 3}),
        ("a later epoch", {"current_leader_epoch": 4}),
        ("no room in the partition", {"partition_max_bytes": 0}),
        ("epoch -5", {"current_leader_epoch": -5}),
        ("room for a batch and a half", {"partition_max_bytes": 120}),
        ("a later last epoch", {"last_fetched_epoch": 3}),
    ]:
        fetch(d, label, topic, wanted=wanted)
    fetch(d, "beyond the end of its epoch", topic, 9, wanted={"last_fetched_epoch": 0})
    for label, more in [
        ("no room", {"max_bytes": 0}),
        ("committed", {"isolation_level": 1}),
        ("a rack", {"rack_id": "r"}),
        ("isolation 2", {"isolation_level": 2}),
        ("a negative wait", {"max_wait_ms": -1, "min_bytes": 9999}),
        ("an unknown session", {"session_id": 5, "session_epoch": 1}),
        ("no session", {"session_epoch": 1}),
        ("the debugging replica", {"replica_id": -2}),
    ]:
        fetch(d, label, topic, 4, **more)
    for timestamp in (-7, -6, -5, -4, -3, -2, -1, 0, PAST + 5, PAST + 1500, FUTURE):
        list_offsets(d, f"time {timestamp}", topic, timestamp, 11)
    for timestamp in (-3, -2, -1, 0):
        list_offsets(d, f"time {timestamp} of an empty log", empty, timestamp)
    list_offsets(d, "time -3 in version 6", topic, -3, 6)
    list_offsets(d, "time -1 in version 1", topic, -1, 1)
    list_offsets(d, "the end in a later epoch", topic, -1, wanted={"current_leader_epoch": 4})
    d.ask(
        "the end twice",
        "ListOffsets",
        7,
        replica_id=-1,
        topics=[dict(name=topic[0], partitions=[dict(timestamp=-1)] * 2)],
    )
    for name, which in [("", topic), (" of an empty log", empty)]:
        for epoch in (-1, 0, 1):
            d.ask(
                f"the end of epoch {epoch}{name}",
                "OffsetForLeaderEpoch",
                4,
                replica_id=-1,
                topics=[dict(topic=which[0], partitions=[dict(leader_epoch=epoch)])],
            )
    for offset in (-2, 7, 3, 1, -1):
        d.ask(
            f"deleted up to {offset}",
            "DeleteRecords",
            2,
            timeout_ms=5000,
            topics=[dict(name=topic[0], partitions=[dict(offset=offset)])],
        )
        fetch(d, f"offset 3 after a deletion up to {offset}", topic, 3, max_bytes=1)
        list_offsets(d, f"time 0 after a deletion up to {offset}", topic, 0)
    d.ask(
        "deleted from a compacted topic",
        "DeleteRecords",
        2,
        timeout_ms=5000,
        topics=[dict(name=d.topic("-compacted", cleanup_policy="compact")[0], partitions=[{}])],
    )


CASES = batches, producing, sequences, reading
