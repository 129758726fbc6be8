"""Tests share sessions (KIP-932): their epochs, their partitions, their end and their limit."""

import time

from ecosystem.differential.cases_records import ABSENT
from ecosystem.differential.queues import (
    ACCEPT,
    CLOSE,
    OPEN,
    SETTLE_SECONDS,
    Member,
    Queue,
    partition_of,
)

SESSIONS_MAX = 50


def share_sessions(d):
    q = Queue(d, "epochs")
    for verb, send in [("fetch", Member.poll), ("acknowledge", Member.acknowledge)]:
        one = Member(q, verb)
        for epoch in (1, CLOSE, -2):
            send(one, f"{verb} {epoch} without a session", epoch=epoch)
        send(one, f"{verb} 0 with a range", (0, 0, ACCEPT), epoch=OPEN)
        send(one, f"{verb} 0", epoch=OPEN)
        one.poll(None, epoch=OPEN)
        for step, epoch in enumerate((2, 1, 1, -2, 2, CLOSE, 3)):
            send(one, f"{verb} {epoch} in step {step}", epoch=epoch)

    q = Queue(d, "names")
    for label, more in [
        ("a null group", {"group_id": None}),
        ("an empty group", {"group_id": ""}),
        ("an unknown group", {"group_id": "absent"}),
        ("a null member", {"member_id": None}),
        ("an empty member", {"member_id": ""}),
        ("a blank member", {"member_id": " "}),
        ("a member of 36", {"member_id": "m" * 36}),
        ("a member of 37", {"member_id": "m" * 37}),
        ("no topics", {"topics": []}),
        ("no partitions", {"topics": [dict(topic_id=q.topic[1])]}),
        ("a spare byte", {"spare": b"\0"}),
        ("a missing byte", {"cut": 1}),
        ("version 0", {"version": 0}),
        ("version 3", {"version": 3}),
    ]:
        one = Member(q, label)
        one.poll(f"a fetch with {label}", **more)
        one.acknowledge(f"an acknowledgement with {label}", **more)


def share_partitions(d):
    q = Queue(d, "unknown")
    for label, topic, index in [
        ("a topic", ABSENT, 0),
        ("an id of zeros", ("", bytes(16)), 0),
        ("partition 9", q.topic, 9),
        ("partition -1", q.topic, -1),
        ("no subscription", d.topic(), 0),
    ]:
        one = Member(q, label)
        one.poll(label, topics=[partition_of(topic, index=index)])
        one.poll(f"{label}, the next fetch", topics=[])
        accepted = [partition_of(topic, (0, 0, ACCEPT), index=index)]
        one.acknowledge(f"{label}, acknowledged", topics=accepted)
        one.poll(f"{label}, acknowledged in a fetch", topics=accepted)

    q = Queue(d, "changes", partitions=2)
    forgotten = {"forgotten_topics_data": [dict(topic_id=q.topic[1], partitions=[0])]}
    one, two = q.members("first", "second")
    one.poll("opened")
    one.poll("nothing new", topics=[])
    one.poll("named again")
    one.acknowledge("never fetched", topics=[partition_of(q.topic, (0, 0, ACCEPT), index=1)])
    one.poll("added", topics=[partition_of(q.topic, index=1)])
    q.write(3)
    one.fetch("records of one", topics=[])
    one.poll("forgotten", topics=[], **forgotten)
    two.poll("its records stay held")
    q.write(1)
    one.acknowledge("acknowledged while forgotten", (0, 0, ACCEPT))
    one.poll("still forgotten", topics=[])
    one.poll("acknowledged and forgotten", (1, 1, ACCEPT), **forgotten)
    one.acknowledge("closed", epoch=CLOSE, topics=[])
    time.sleep(SETTLE_SECONDS)
    two.fetch("after the close")
    one.poll("opened and forgotten", **forgotten)

    q = Queue(d, "twice", [2])
    one = Member(q)
    one.fetch("fetched", topics=[partition_of(q.topic)] * 2)
    one.poll(None, epoch=OPEN)
    one.acknowledge("acknowledged", topics=[partition_of(q.topic, (n, n, ACCEPT)) for n in (0, 1)])

    q = Queue(d, "deleted", [2])
    one = Member(q)
    one.fetch(None)
    d.call("DeleteTopics", 5, topic_names=[q.topic[0]], timeout_ms=5000)
    time.sleep(2 * SETTLE_SECONDS)
    one.acknowledge("acknowledged", (0, 0, ACCEPT))
    one.poll("fetched", topics=[])
    q.offsets("offsets")


def share_endings(d):
    """The first member holds the offsets 0 and 1, and 2 is new."""

    def move(one, epoch):
        namesake = Member(one.queue)
        namesake.poll("on a new connection", epoch=epoch, max_records=0)
        one.disconnect()
        namesake.acknowledge("the old connection has closed", (0, 0, ACCEPT))

    for label, action in [
        ("a last fetch", lambda one: one.poll("closed", (0, 0, ACCEPT), epoch=CLOSE)),
        ("a last range", lambda one: one.acknowledge("closed", (0, 0, ACCEPT), epoch=CLOSE)),
        ("a bad last range", lambda one: one.acknowledge("closed", (1, 0, ACCEPT), epoch=CLOSE)),
        ("a wrong epoch", lambda one: one.acknowledge("refused", (0, 0, ACCEPT), epoch=7)),
        ("a disconnect", Member.disconnect),
        ("leaving the group", lambda one: one.queue.leave()),
        ("a new session", lambda one: one.poll("opened", epoch=OPEN)),
        ("replaced elsewhere", lambda one: move(one, OPEN)),
        ("continued elsewhere", lambda one: move(one, 1)),
    ]:
        q = Queue(d, label, [2, 1])
        one, two = q.members("first", "second")
        one.fetch(None, max_records=2)
        action(one)
        time.sleep(SETTLE_SECONDS)
        two.poll("another member fetches")
        one.acknowledge("the first goes on", (1, 1, ACCEPT), epoch=1)

    q = Queue(d, "exhausted", [1], {"share.delivery.count.limit": 2})
    for one in q.members("a", "b", "c"):
        one.fetch(f"member {one.name}", max_wait_ms=1000)
        one.disconnect()
    q.lag("the lag")


def share_capacity(d):
    q = Queue(d, "sessions")
    time.sleep(SETTLE_SECONDS)
    *members, late = q.members(*map(str, range(SESSIONS_MAX + 1)))
    for one in members:
        one.poll(None, max_wait_ms=0)
    began = time.monotonic()
    late.poll("one too many", max_wait_ms=1000)
    q.note("the error is delayed", {"delayed": time.monotonic() - began > 0.9})
    members[0].poll("one is replaced", epoch=OPEN)
    members[0].acknowledge(None, epoch=CLOSE)
    late.poll("one has closed", epoch=OPEN)


CASES = share_sessions, share_partitions, share_endings, share_capacity
