"""Tests the states of a share group's records: acquisition, acknowledgement, locks, limits,
transactions and dead letters (KIP-932, KIP-1191, KIP-1206, KIP-1222)."""

import time

from ecosystem.differential import batches
from ecosystem.differential.batches import GZIP, TRANSACTIONAL, batch, blob, record, signed
from ecosystem.differential.cases_records import produce
from ecosystem.differential.cases_transactions import begin, end
from ecosystem.differential.queues import (
    ACCEPT,
    CLOSE,
    GAP,
    NO_FETCH,
    REJECT,
    RELEASE,
    RENEW,
    SETTLE_SECONDS,
    Member,
    Queue,
    acquired_in,
    partition_of,
    partitions_in,
)

LIMIT, LOCK = "share.delivery.count.limit", "share.record.lock.duration.ms"
DEAD_LETTERS = "errors.deadletterqueue.topic.name"


def share_states(d):
    for version in (1, 2):
        q = Queue(d, f"version {version}", [3, 3])
        one, two = q.members("first", "second")
        one.fetch("acquired", version=version)
        two.poll("all are held", version=version)
        one.acknowledge("each type", (0, 3, ACCEPT, RELEASE, REJECT, GAP), version=version)
        q.lag("three are finished")
        two.fetch("the released one", version=version)
        two.poll("accepted in a fetch", (1, 1, ACCEPT), version=version)
        q.lag("four are finished")
        one.fetch("released in a fetch", (4, 5, RELEASE), version=version)
        one.acknowledge("the rest", (4, 5, ACCEPT), version=version)
        q.offsets("all are finished")

    q = Queue(d, "owners", [10])
    one, two = q.members("first", "second")
    one.fetch(None)
    two.poll(None)
    two.acknowledge("held by another member", (0, 9, ACCEPT))
    two.poll("held by another member, in a fetch", (0, 0, ACCEPT))
    one.acknowledge(None, (0, 1, ACCEPT), (4, 6, ACCEPT, RELEASE, REJECT))
    for label, ranges in [
        ("accepted twice", [(4, 4, ACCEPT)]),
        ("accepted after a release", [(5, 5, ACCEPT)]),
        ("released after a rejection", [(6, 6, RELEASE)]),
        ("a good and a bad range", [(3, 3, ACCEPT), (4, 4, ACCEPT)]),
        ("the good range alone", [(3, 3, ACCEPT)]),
        ("below the start", [(0, 1, RELEASE)]),
        ("across the start", [(0, 2, ACCEPT)]),
    ]:
        one.acknowledge(label, *ranges)
    two.acknowledge("below the start, by another member", (0, 1, ACCEPT))
    q.lag("at the end")

    q = Queue(d, "order", [2, 2, 2])
    one = Member(q)
    for _ in range(3):
        one.fetch(None, max_records=2)
    one.acknowledge(None, (0, 1, RELEASE), (4, 5, RELEASE))
    q.write(2)
    one.fetch("released before new")
    one.acknowledge("one range over several fetches", (0, 7, ACCEPT))
    one.acknowledge("again, with nothing in flight", (0, 7, ACCEPT))
    one.acknowledge("the next offset, with nothing in flight", (8, 8, ACCEPT))


def share_ranges(d):
    """Each request meets the offsets 0 to 4 acquired, and 5 to 9 not yet fetched."""
    for label, ranges in [
        ("none", []),
        ("backwards", [(3, 1, ACCEPT)]),
        ("descending", [(3, 4, ACCEPT), (0, 1, ACCEPT)]),
        ("overlapping", [(0, 2, ACCEPT), (1, 4, ACCEPT)]),
        ("sharing an offset", [(1, 2, ACCEPT), (2, 4, ACCEPT)]),
        ("no types", [(0, 1)]),
        ("too few types", [(0, 2, ACCEPT, ACCEPT)]),
        ("too many types", [(0, 0, ACCEPT, ACCEPT)]),
        ("type 5", [(0, 0, 5)]),
        ("type -1", [(0, 0, -1)]),
        ("renewal without the flag", [(0, 0, RENEW)]),
        ("offset -1", [(-1, -1, ACCEPT)]),
        ("offset -5", [(-5, -3, ACCEPT)]),
        ("from -1", [(-1, 2, ACCEPT)]),
        ("across the end", [(3, 6, ACCEPT)]),
        ("past the end", [(6, 7, ACCEPT)]),
        ("to the greatest offset", [(0, 2**63 - 1, ACCEPT)]),
    ]:
        q = Queue(d, label, [5, 5])
        one = Member(q)
        one.fetch(None, max_records=5)
        one.acknowledge("acknowledged", *ranges)
        one.fetch("in a fetch", *ranges, **NO_FETCH)
        one.acknowledge("all are still held", (0, 4, RELEASE))

    q = Queue(d, "two partitions", [2], partitions=2)
    q.write(2, index=1)
    one = Member(q)
    one.fetch(None)
    one.fetch(None, topics=[partition_of(q.topic, index=1)])
    both = partition_of(q.topic, (0, 1, ACCEPT))
    both["partitions"] += partition_of(q.topic, (1, 0, ACCEPT), index=1)["partitions"]
    one.acknowledge("one is malformed", topics=[both])
    one.acknowledge(None, topics=[partition_of(q.topic, (0, 0, ACCEPT), index=1)])
    q.lag("the lag")


def share_modes(d):
    """Each fetch meets three batches of four records."""
    strict = {"share_acquire_mode": 1}
    for label, more in [
        *((f"{count} records", {"max_records": count}) for count in (1, 4, 5, 0, -1)),
        *((f"strictly {count}", strict | {"max_records": count}) for count in (1, 4, 5, 0)),
        *((f"batch size {size}", {"batch_size": size}) for size in (1, 4, 5, 0, -1)),
        ("strictly with batch size 2", strict | {"max_records": 10, "batch_size": 2}),
        *((f"{count} bytes", {"max_bytes": count}) for count in (1, 200, 0, -1)),
        ("a high minimum", {"min_bytes": 100_000}),
        ("a negative minimum", {"min_bytes": -1}),
        ("no wait", {"max_wait_ms": 0}),
        ("a negative wait", {"max_wait_ms": -1}),
        ("mode 2", {"share_acquire_mode": 2}),
    ]:
        q = Queue(d, label)
        one, two = q.members("first", "second")
        one.poll(None)
        q.write(4, 4, 4)
        one.poll("fetched", **more)
        two.poll("the rest")
        d.close()

    q = Queue(d, "inside a batch")
    q.write(10, attributes=GZIP)
    one, two = q.members("first", "second")
    one.take("three", 3)
    two.take("three more", 3)
    one.acknowledge(None, (0, 2, RELEASE))
    two.take("two released ones", 2)
    two.take("a released and a new one", 2)
    one.fetch("the rest", max_records=1)

    q = Queue(d, "released", [2, 2, 2])
    one = Member(q)
    one.fetch(None)
    one.acknowledge(None, (0, 5, RELEASE))
    one.fetch("one record", max_records=1)

    q = Queue(d, "partly released", [6])
    one = Member(q)
    one.fetch(None)
    one.acknowledge(None, (1, 4, RELEASE))
    one.fetch("one record", max_records=1)

    q = Queue(d, "two partitions", partitions=2)
    one, both = Member(q), partition_of(q.topic)
    both["partitions"].append(dict(partition_index=1))
    one.poll("opened", topics=[both])
    for index in (0, 1):
        q.write(4, index=index)
    ranges = acquired_in(one.take(None, 6))
    q.note("strictly 6", {"count": sum(last - first + 1 for first, last in ranges)})

    q = Queue(d, "waiting")
    one, two = q.members("first", "second")
    one.poll("empty")
    one.begin_fetch(max_wait_ms=60_000)
    q.write(2)
    one.end_fetch("ended by a write")
    two.begin_fetch()
    one.acknowledge(None, (0, 1, RELEASE))
    two.end_fetch("ended by a release")
    q.write(2)
    began = time.monotonic()
    one.fetch(None, min_bytes=100_000, max_wait_ms=1000)
    q.note("below the minimum", {"delayed": time.monotonic() - began > 0.9})


def share_limits(d):
    for limit, size in [(2, 4), (3, 4), (5, 1), (5, 8), (10, 8)]:
        q = Queue(d, f"{limit} attempts of {size}", [size], {LIMIT: limit})
        one = Member(q)
        for attempt in range(1, limit + 4):
            ranges = acquired_in(one.fetch(f"fetch {attempt}", max_wait_ms=500))
            one.acknowledge(None, *((*each, RELEASE) for each in ranges))
        q.lag("the lag")

    q = Queue(d, "before new records", [4])
    one = Member(q)
    for _ in range(3):
        one.fetch(None)
        one.acknowledge(None, (0, 3, RELEASE))
    q.write(4)
    for attempt in (4, 5, 6):
        one.poll(f"fetch {attempt}")

    q = Queue(d, "lowered", [1])
    one = Member(q)
    for _ in range(3):
        one.fetch(None)
        one.acknowledge(None, (0, 0, RELEASE))
    q.configure({LIMIT: 2})
    one.poll("a count over the limit")

    for mode in (0, 1):
        q = Queue(d, f"window in mode {mode}", [40] * 7, {"share.partition.max.record.locks": 100})
        one = Member(q)
        last = acquired_in(one.fetch("filled", share_acquire_mode=mode))[-1][1]
        one.poll("full", share_acquire_mode=mode)
        one.acknowledge(None, (1, last, ACCEPT))
        one.poll("one record holds it", share_acquire_mode=mode)
        q.lag("the lag")
        one.acknowledge(None, (0, 0, RELEASE))
        one.fetch("that record comes again", share_acquire_mode=mode)
        one.acknowledge(None, (0, 0, ACCEPT))
        one.fetch("it moves", share_acquire_mode=mode)


def share_locks(d):
    q = Queue(d, "expiry", [2], {LOCK: 1000, LIMIT: 2})
    one, two = q.members("first", "second")
    one.fetch("acquired")
    time.sleep(1 + SETTLE_SECONDS)
    one.acknowledge("too late", (0, 1, ACCEPT))
    one.acknowledge("renewed too late", (0, 1, RENEW), is_renew_ack=True)
    one.fetch("acquired again")
    one.acknowledge("in time", (0, 0, ACCEPT))
    two.poll("exhausted", max_wait_ms=2000)
    q.lag("the lag")

    q = Queue(d, "renewal", [3], {LOCK: 3000})
    one, two = q.members("first", "second")
    one.fetch(None)
    time.sleep(1.5)
    one.acknowledge("renewed", (0, 0, RENEW), is_renew_ack=True)
    one.fetch("renewed in a fetch", (1, 1, RENEW), is_renew_ack=True, **NO_FETCH)
    two.fetch("the third expires")
    one.acknowledge("still held", (0, 0, ACCEPT))
    two.fetch("the renewed lock expires")

    q = Queue(d, "flag", [6])
    one, two = q.members("first", "second")
    one.fetch(None)
    two.poll(None)
    two.acknowledge("by another member", (0, 0, RENEW), is_renew_ack=True)
    one.acknowledge("in version 1", (0, 0, RENEW), version=1)
    one.acknowledge("with other types", (0, 2, RENEW, ACCEPT, REJECT), is_renew_ack=True)
    one.acknowledge("without a renewal", (3, 3, ACCEPT), is_renew_ack=True)
    one.fetch("without ranges", is_renew_ack=True, **NO_FETCH)
    for field in NO_FETCH:
        one.poll(None, epoch=0)
        one.fetch(f"with {field}", (0, 0, RENEW), is_renew_ack=True, **NO_FETCH | {field: 1})
        one.acknowledge(f"the next epoch after {field}")
    two.fetch("opening a session", epoch=0, is_renew_ack=True, **NO_FETCH)
    q.configure({"share.renew.acknowledge.enable": "false"})
    one.acknowledge("switched off", (4, 5, ACCEPT, RENEW), is_renew_ack=True)
    q.lag("the lag")


def share_starts(d):
    for label, reset in [
        ("latest", "latest"),
        ("an hour ago", "by_duration:PT1H"),
        ("a second ago", "by_duration:PT1S"),
    ]:
        q = Queue(d, label, [2], {"share.auto.offset.reset": reset})
        q.write(2, time=int(time.time() - 60) * 1000)
        q.offsets("before the first fetch")
        one = Member(q)
        one.poll("the first fetch", max_wait_ms=1000)
        q.offsets("after the first fetch")
        q.write(1, time=int(time.time() + 60) * 1000)
        one.fetch("a new record")

    q = Queue(d, "a new partition", settings={"share.auto.offset.reset": "latest"})
    grown = [dict(name=q.topic[0], count=2, assignments=None)]
    d.call("CreatePartitions", 3, topics=grown, timeout_ms=5000)
    q.join(2)
    q.write(2, index=1)
    q.lag("the lag")
    Member(q).fetch("fetched", topics=[partition_of(q.topic, index=1)])

    q = Queue(d, "deleted before", [4, 4])
    q.delete_records(2)
    Member(q).fetch("fetched")

    q = Queue(d, "deleted in flight", [2, 2, 4])
    one = Member(q)
    one.fetch(None, max_records=4)
    one.acknowledge(None, (0, 1, RELEASE))
    q.delete_records(5)
    q.lag("the lag")
    one.poll("fetched")
    one.poll("fetched again")
    one.acknowledge("deleted ones", (2, 3, ACCEPT))
    one.acknowledge("the others", (5, 7, ACCEPT))
    q.lag("at the end")


def share_transactions(d):
    def write(q, name):
        producer = begin(d, f"{q.group} {name}")
        numbers = producer["producer_id"], producer["producer_epoch"], 0
        records = batch(record(0), record(1), attributes=TRANSACTIONAL, producer=numbers)
        produce(d, None, q.topic, records, 12, transactional_id=producer["transactional_id"])
        return producer

    for level in ("read_uncommitted", "read_committed"):
        q = Queue(d, level, settings={"share.isolation.level": level})
        end(d, f"{level}, 0 and 1 are committed", write(q, "a"), True, 5)
        end(d, f"{level}, 3 and 4 are aborted", write(q, "b"), False, 5)
        q.write(1)
        still_open = write(q, "c")
        q.write(1)
        one = Member(q)
        ranges = acquired_in(one.fetch("7 and 8 are open"))
        one.acknowledge("accepted", *((*each, ACCEPT) for each in ranges))
        q.lag("the lag")
        end(d, f"{level}, 7 and 8 are aborted", still_open, False, 5)
        ranges = acquired_in(one.fetch("after the abort"))
        one.acknowledge("the rest", *((*each, ACCEPT) for each in ranges))
        q.lag("at the end")


def note_dead_letters(q, label, topic, partitions=1):
    """Notes the key, the value and the headers of each record, whatever its batch."""
    time.sleep(3 * SETTLE_SECONDS)
    wanted = [dict(partition=index, partition_max_bytes=1 << 20) for index in range(partitions)]
    response = q.d.call("Fetch", 12, topics=[dict(topic=topic[0], partitions=wanted)])
    letters = [
        batches.fields_of(bytes.fromhex(content))
        | {"partition": partition.get("partition_index", 0), "timestamp": each["timestamp"]}
        for partition in partitions_in(response)
        for each in batches.describe(partition.get("records") or b"")
        for content in each["contents"]
    ]
    q.note(label, {"letters": letters})
    q.lag(f"{label}, the lag")


def share_dead_letters(d):
    enabled = dict(prefix="dlq.", errors_deadletterqueue_group_enable="true")
    for copy in ("false", "true"):
        target = d.topic(f"-{copy}", **enabled)
        settings = {
            DEAD_LETTERS: target[0],
            "errors.deadletterqueue.copy.record.enable": copy,
            LIMIT: 2,
            LOCK: 3000,
        }
        q = Queue(d, f"copy {copy}", settings=settings)
        header = signed(1) + blob(b"h") + blob(b"x")
        records = (record(index, value=b"v%d" % index, headers=header) for index in range(6))
        produce(d, None, q.topic, batch(*records, attributes=GZIP))
        one, two = q.members("first", "second")
        one.fetch(None)
        one.acknowledge("each type", (0, 2, REJECT, GAP, ACCEPT), (3, 5, RELEASE))
        note_dead_letters(q, "rejected", target)
        one.take(None, 2)
        two.take(None, 1)
        one.acknowledge("a release and the session's end", (3, 3, RELEASE), epoch=CLOSE)
        two.poll("the last lock expires", max_wait_ms=3000)
        note_dead_letters(q, "exhausted", target)

    target = d.topic("-two", 2, **enabled)
    q = Queue(d, "partitions", settings={DEAD_LETTERS: target[0]}, partitions=4)
    one = Member(q)
    for index in range(4):
        q.write(1, index=index)
        one.fetch(None, topics=[partition_of(q.topic, index=index)])
        one.acknowledge(None, topics=[partition_of(q.topic, (0, 0, REJECT), index=index)])
    note_dead_letters(q, "rejected", target, 2)

    for label, target in [
        ("an absent topic", ("dlq.absent",)),
        ("not enabled", d.topic("-plain", prefix="dlq.")),
        ("no prefix", d.topic("-bare", **enabled | {"prefix": ""})),
        ("too large", d.topic("-small", max_message_bytes=70, **enabled)),
    ]:
        q = Queue(d, label, [1], {DEAD_LETTERS: target[0]})
        one = Member(q)
        one.fetch(None)
        one.acknowledge("acknowledged", (0, 0, REJECT))
        note_dead_letters(q, "rejected", target)


CASES = (
    share_states,
    share_ranges,
    share_modes,
    share_limits,
    share_locks,
    share_starts,
    share_transactions,
    share_dead_letters,
)
