"""Shows rows of the table of differences (harness/systems/kafka/spec/difference_table.cc) on a real
process of Apache Kafka, and on one of ours. Each case has the id of its row, and returns what it
saw. One process of each serves all cases."""

import contextlib
import functools
import socket
import subprocess
import time
from pathlib import Path

import pytest
from broker import Broker

from bench.versus.java import KAFKA, fetch_jars
from ecosystem.differential import compare
from ecosystem.differential.batches import PAST, TRANSACTIONAL, batch, describe, record
from ecosystem.differential.cases_groups import joining, settle
from ecosystem.differential.cases_records import produce
from ecosystem.differential.dialogue import Dialogue, has_no_error
from ecosystem.differential.messages import Messages
from ecosystem.differential.queues import (
    ACCEPT,
    REJECT,
    RELEASE,
    Member,
    Queue,
    acquired_in,
    partitions_in,
)
from ecosystem.jvm import LOGGER, OPTIONS

pytestmark = [pytest.mark.nightly(every=3), pytest.mark.serial, pytest.mark.needs("java", "mvn")]

DAY_MS = 86_400_000
SETTINGS = (
    *compare.SETTINGS,
    "log.retention.check.interval.ms=500",
    "log.cleaner.backoff.ms=200",
    "transactional.id.expiration.ms=2000",
    # With this interval, Kafka's sweep comes after the last case.
    "transaction.abort.timed.out.transaction.cleanup.interval.ms=3600000",
)
# Ours acts within a second. Only the cases in which Kafka does nothing wait this long.
QUIET_SECONDS = 6


def class_path():
    return fetch_jars((*KAFKA, LOGGER)).class_path


@functools.cache
def messages():
    return Messages(next(Path(class_path()).parent.glob("kafka-clients-*.jar")))


class ApacheKafka:
    def __init__(self, folder):
        with (
            socket.create_server(("127.0.0.1", 0)) as one,
            socket.create_server(("127.0.0.1", 0)) as two,
        ):
            self.address, voter = (f"127.0.0.1:{it.getsockname()[1]}" for it in (one, two))
        self.folder, self.data, self.file = folder, folder / "data", folder / "server.properties"
        own = (
            "node.id=1",
            "process.roles=broker,controller",
            f"log.dirs={self.data}",
            f"listeners=PLAINTEXT://{self.address},CONTROLLER://{voter}",
            "controller.listener.names=CONTROLLER",
            f"controller.quorum.voters=1@{voter}",
            "log.cleaner.dedupe.buffer.size=2097152",
        )
        self.file.write_text("\n".join((*own, *SETTINGS, *compare.KAFKAS_SETTINGS)))
        self.java = "java", *OPTIONS, "-cp", class_path()
        words = "format", "--cluster-id", "AAAAAAAAAAAAAAAAAAAAAg", "--config", self.file
        subprocess.run([*self.java, "kafka.tools.StorageTool", *words], check=True)

    def start(self):
        self.started = time.monotonic()
        with (self.folder / "kafka.log").open("a") as log:
            command = *self.java, "kafka.Kafka", self.file
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        assert comes_true(self.is_ready), (self.folder / "kafka.log").read_text()[-2000:]

    def is_ready(self):
        with contextlib.suppress(OSError), dialogue(self, "start") as d:
            return bool(d.call("Metadata", 12, topics=[]).get("brokers"))
        return False

    def kill(self):
        self.process.kill()
        self.process.wait()


def dialogue(server, name):
    return contextlib.closing(Dialogue(server.address, messages(), name))


def comes_true(condition, seconds=240):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.2)
    return True


def load_coordinators(server):
    with dialogue(server, "start") as d:
        for kind in (0, 1):
            d.until(has_no_error, "FindCoordinator", 4, key_type=kind, coordinator_keys=["k"])
        d.until(has_no_error, "DescribeGroups", 5, groups=["g"])
        d.until(
            has_no_error, "InitProducerId", 4, transactional_id="k", transaction_timeout_ms=1000
        )


@pytest.fixture(scope="module")
def kafka(tmp_path_factory):
    server = ApacheKafka(tmp_path_factory.mktemp("kafka"))
    try:
        server.start()
        load_coordinators(server)
        yield server
    finally:
        server.kill()


@pytest.fixture(scope="module")
def ours():
    with Broker(*SETTINGS) as server:
        load_coordinators(server)
        yield server


def now_ms():
    return int(time.time() * 1000)


def offset_of(d, topic, timestamp):
    topics = [{"name": topic[0], "partitions": [{"timestamp": timestamp}]}]
    response = d.call("ListOffsets", 7, replica_id=-1, topics=topics)
    return response["topics"][0]["partitions"][0].get("offset", 0 if has_no_error(response) else -1)


def log_start(d, topic):
    return offset_of(d, topic, -2)


def await_retention(d):
    """Returns when the broker has looked at all logs since the call."""
    for turn in "ab":
        marker = d.topic(f"-marker-{turn}", retention_ms=1)
        produce(d, None, marker, batch())
        assert comes_true(lambda marker=marker: log_start(d, marker) == 1)


def retention_grace(d):
    topic = d.topic(retention_ms=DAY_MS)
    produce(d, None, topic, batch(time=PAST))
    await_retention(d)
    return "deleted" if log_start(d, topic) == 1 else "kept"


def segment_time(d):
    """A closed segment is deleted by size, whatever its timestamps are."""
    topic = d.topic(segment_ms=DAY_MS, retention_bytes=1)
    for timestamp in PAST, now_ms():
        produce(d, None, topic, batch(time=timestamp))
    await_retention(d)
    return "closed" if log_start(d, topic) == 1 else "open"


def small_segments(d):
    configs = [{"name": "segment.bytes", "value": "4096"}]
    topics = [{"name": d.name, "num_partitions": 1, "replication_factor": 1, "configs": configs}]
    return "accepted" if has_no_error(d.call("CreateTopics", 7, topics=topics)) else "refused"


def idle_compaction(d):
    def first_offset(topic):
        wanted = [{"topic": topic[0], "partitions": [{"partition_max_bytes": 1 << 20}]}]
        records = partitions_in(d.call("Fetch", 12, topics=wanted))[0]["records"]
        return next(each["base"] for each in describe(records) if each["contents"])

    settings = {"cleanup_policy": "compact", "max_compaction_lag_ms": 1000}
    idle, busy = d.topic("-idle", **settings), d.topic("-busy", **settings)
    for topic in idle, idle, busy, busy:
        produce(d, None, topic, batch(record(), time=PAST))
    produce(d, None, busy, batch(record(key=b"other"), time=now_ms()))
    assert comes_true(lambda: first_offset(busy) == 1)
    return "compacted" if comes_true(lambda: first_offset(idle) == 1, QUIET_SECONDS) else "waits"


def begin_transaction(d):
    given = d.call("InitProducerId", 4, transactional_id=d.name, transaction_timeout_ms=500)
    assert has_no_error(given), given
    return given.get("producer_id", 0), given.get("producer_epoch", 0), 0


def transaction_state(d):
    response = d.call("DescribeTransactions", 0, transactional_ids=[d.name])
    return response["transaction_states"][0].get("transaction_state", "unknown")


def transaction_timing(d):
    topic = d.topic()
    records = batch(attributes=TRANSACTIONAL, producer=begin_transaction(d))
    assert has_no_error(produce(d, None, topic, records, 12, transactional_id=d.name))
    has_ended = comes_true(lambda: transaction_state(d) != "Ongoing", QUIET_SECONDS)
    return "aborted at its timeout" if has_ended else "waits for the sweep"


def id_expiry(d):
    begin_transaction(d)
    is_gone = comes_true(lambda: transaction_state(d) == "unknown", QUIET_SECONDS)
    return "forgotten on time" if is_gone else "waits for the sweep"


def static_members(d):
    def subscription(topic):
        return b"\0\0\0\0\0\1\0\1" + topic + b"\xff\xff\xff\xff"

    first = settle(d, d.name, subscription(b"a"), 5, group_instance_id="i")
    again = d.call("JoinGroup", 5, **joining(d.name, subscription(b"b"), group_instance_id="i"))
    return "same assignment" if again["generation_id"] == first["generation_id"] else "rebalance"


def first_heartbeat(d, topic):
    values = {"group_id": d.name, "member_id": "first", "subscribed_topic_names": [topic]}
    return d.call("ShareGroupHeartbeat", 1, **values)


def share_first_assignment(d):
    assignment = first_heartbeat(d, d.topic()[0]).get("assignment") or {}
    return "at once" if assignment.get("topic_partitions") else "later"


def first_acquired(member):
    """A first fetch may end before the share-partition is loaded."""
    for _ in range(5):
        if acquired := acquired_in(member.poll(None, max_wait_ms=1000)):
            return acquired[0][0]
    return None


def share_start(d):
    q = Queue(d, "q", [2], {"share.auto.offset.reset": "latest"})
    first, second = q.members("first", "second")
    assert first_acquired(first) is None
    first.disconnect()
    q.write(3)
    return "skipped" if first_acquired(second) is None else "delivered"


def share_new_topic(d):
    class LateTopic(Queue):
        def __init__(self):
            self.d, self.title, self.group = d, "late", d.name
            self.configure({"share.assignment.interval.ms": 0})
            assert has_no_error(first_heartbeat(d, d.name))
            self.topic = d.topic()
            self.write(2)
            self.join()

    return "skipped" if first_acquired(Member(LateTopic())) is None else "delivered"


def lag_of(q):
    return q.offsets(None)["groups"][0]["topics"][0]["partitions"][0].get("lag", 0)


def share_dead_letters(d):
    q = Queue(d, "q", [1], {"errors.deadletterqueue.topic.name": "dlq.absent"})
    member = Member(q)
    assert first_acquired(member) == 0
    member.acknowledge(None, (0, 0, REJECT))
    return "dropped" if comes_true(lambda: lag_of(q) == 0, QUIET_SECONDS) else "kept"


def share_redelivery(d):
    member = Member(Queue(d, "q", [4]))
    assert acquired_in(member.take(None, 2)) == [(0, 1)]
    fetched = member.fetch(None, (0, 1, RELEASE), share_acquire_mode=1, max_records=2)
    return "released first" if acquired_in(fetched)[0][0] == 0 else "later records first"


CASES = [
    (small_segments, "refused", "accepted"),
    (static_members, "same assignment", "rebalance"),
    (share_first_assignment, "later", "at once"),
    (share_start, "skipped", "delivered"),
    (share_new_topic, "skipped", "delivered"),
    (share_dead_letters, "dropped", "kept"),
    (share_redelivery, "later records first", "released first"),
    (transaction_timing, "waits for the sweep", "aborted at its timeout"),
    (id_expiry, "waits for the sweep", "forgotten on time"),
    (idle_compaction, "waits", "compacted"),
    (retention_grace, "deleted", "kept"),
    (segment_time, "closed", "open"),
]


def test_first_retention_check(kafka):
    """Although it checks twice a second, Kafka deletes nothing in its first 30 s."""
    with dialogue(kafka, "first-retention-check") as d:
        await_retention(d)
    assert time.monotonic() - kafka.started > 30


@pytest.mark.parametrize(("case", "in_kafka", "here"), CASES, ids=[it[0].__name__ for it in CASES])
def test_both_brokers(kafka, ours, case, in_kafka, here):
    seen = []
    for server in kafka, ours:
        with dialogue(server, case.__name__.replace("_", "-")) as d:
            seen.append(case(d))
    assert seen == [in_kafka, here]


def test_damage_and_share_truncation(kafka):
    """Kafka cuts its log at a damaged batch, and a share group then skips the new records.
    tests/verdicts and scenarios/shares show our side."""
    with dialogue(kafka, "damage") as d:
        q = Queue(d, "q", [2, 2, 2])
        member = Member(q)
        assert first_acquired(member) == 0
        member.acknowledge(None, (0, 5, ACCEPT))
        assert comes_true(lambda: lag_of(q) == 0)

        kafka.kill()
        segment = next(kafka.data.glob(f"{q.topic[0]}-0/*.log"))
        content = bytearray(segment.read_bytes())
        content[len(content) // 2] ^= 1
        segment.write_bytes(content)
        kafka.start()

    with dialogue(kafka, "damage") as q.d:
        assert comes_true(lambda: offset_of(q.d, q.topic, -1) == 2)
        q.write(2, 2, 2)
        q.join()
        member, acquired = Member(q), []
        assert comes_true(lambda: acquired.extend(acquired_in(member.poll(None))) or acquired)
        assert acquired == [(6, 7)]
