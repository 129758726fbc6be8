"""Attacks that one client without credentials can try. test_canary.py runs each of these beside a
well-behaved client."""

import base64
import functools
import gzip
import random
from struct import pack, unpack_from

import wire
from attacker import CLOSED
from wire import (
    NO_TAGS,
    array,
    compact_array,
    compact_string,
    raw_batch,
    record,
    request,
    string,
    varint,
)

MIB = 1 << 20
MANY = 24_000  # just below max.request.elements
CLUSTER_AUTHORIZATION_FAILED, INVALID_CONFIG, POLICY_VIOLATION, UNKNOWN_PRODUCER_ID = 31, 40, 44, 59
TINY = raw_batch(record(b"x"))
LARGE = raw_batch(record(bytes(1_000_000)))
TINY_SEGMENTS = [(b"segment.bytes", b"256")]

ON_A_BROKER = {}
ON_A_CLUSTER = {}


def attack(descriptors=None, short=False, table=ON_A_BROKER):
    """`descriptors`: the broker's hard limit. `short`: is part of the short version."""

    def enter(function):
        function.descriptors, function.short = descriptors, short
        table[function.__name__] = function

    return enter


def names(count, letters=8):
    return [b"%0*d" % (letters, number) for number in range(count)]


@functools.cache
def gzipped(value_bytes=0, empty_headers=0):
    return raw_batch(gzip.compress(record(bytes(value_bytes), empty_headers), 4), wire.GZIP)


# --- memory of requests ---


@attack(short=True)
def announce_the_largest_requests(a):
    a.hold(pack(">ihh", 100 * MIB, 0, 7), 300)


@attack(short=True)
def stop_before_the_end_of_large_requests(a):
    a.hold(request(0, 7, bytes(60 * MIB))[:-1], 40)


@attack()
def stop_before_the_end_of_requests_of_all_sizes(a):
    for size in (4 * MIB, MIB // 4, MIB // 32):
        a.hold(request(3, 1, bytes(size))[:-1], 150)


@attack()
def queue_requests_after_a_long_poll(a):
    a.hold(wire.fetch(a.topic(), [0], wait_ms=2**31 - 1) + wire.produce(b"none", [LARGE]) * 50, 40)


@attack()
def pipeline_tiny_requests(a):
    a.flood(wire.API_VERSIONS * 5000, 100)


@attack()
def send_garbage(a):
    a.flood(wire.sized(random.Random(1).randbytes(5000)), expect=CLOSED)


# --- more elements than a request may have, and as many as it may ---


@attack(short=True)
def fetch_one_partition_a_million_times(a):
    a.flood(wire.fetch(a.topic(), [0] * 10**6, wait_ms=2000), 2, CLOSED)


@attack(short=True)
def ask_for_a_million_coordinators(a):
    a.flood(wire.find_coordinators(10**6), 40, CLOSED)


@attack(short=True)
def tag_a_header_millions_of_times(a):
    a.flood(request(18, 3, varint(10**7) + bytes(2 * 10**7)), 4, CLOSED)


@attack()
def name_the_client_software_in_megabytes(a):
    a.flood(request(18, 3, NO_TAGS + compact_string(bytes(20 * MIB)) * 2 + NO_TAGS), 4, CLOSED)


@attack()
def ask_for_many_coordinators(a):
    a.flood(wire.find_coordinators(MANY), 100)


@attack()
def have_long_keys_echoed_and_not_read(a):
    a.flood(wire.find_coordinators(100, bytes(30_000)), 200, expect=None)


@attack()
def watch_the_partition_of_the_canary_many_times(a):
    a.flood(wire.fetch(b"canary", [0] * MANY, most=50 * MIB, least=50 * MIB, wait_ms=100))


@attack()
def wait_on_the_partition_of_the_canary_in_crowds(a):
    a.hold(wire.fetch(b"canary", [0], most=50 * MIB, least=50 * MIB, wait_ms=10_000), 800)


@attack()
def produce_many_tiny_batches(a):
    a.flood(wire.produce(a.topic(), [TINY] * MANY))


@attack()
def produce_many_broken_batches(a):
    a.flood(wire.produce(a.topic(), [b"?"] * MANY))


@attack()
def search_by_time_many_times(a):
    a.flood(wire.list_offsets(a.topic([LARGE] * 4), [0] * 100))


@attack()
def ask_for_the_ends_of_many_epochs(a):
    a.flood(request(23, 2, array([string(a.topic()) + array([pack(">iii", 0, -1, 0)] * MANY)])))


@attack()
def delete_records_many_times(a):
    a.flood(
        request(
            21,
            0,
            array([string(a.topic([TINY])) + array([pack(">iq", 0, -1)] * MANY)])
            + pack(">i", 1000),
        )
    )


@attack()
def ask_for_many_illegal_topics(a):
    a.flood(wire.metadata([b"/" + name for name in names(MANY)]))


@attack()
def page_through_many_unknown_topics(a):
    topics = compact_array([compact_string(name) + NO_TAGS for name in names(MANY)])
    a.flood(request(75, 0, NO_TAGS + topics + pack(">ib", 2000, -1) + NO_TAGS))


# --- large responses to small requests ---


@attack(short=True)
def describe_one_topic_under_many_ids(a):
    name = compact_string(a.topic(partitions=100))
    a.flood(
        request(
            3,
            12,
            NO_TAGS
            + compact_array([pack(">qq", 1, n) + name + NO_TAGS for n in range(MANY)])
            + bytes(3),
        )
    )


@attack()
def describe_all_topics_and_their_settings(a):
    topics = names(2000, 240)
    a.ask(wire.create_topics(topics))
    a.flood(wire.metadata(None) + request(35, 1, pack(">i", -1)), 100)
    a.flood(
        request(32, 3, array([b"\2" + string(name) + pack(">i", -1) for name in topics]) + b"\1\1"),
        100,
        expect=None,
    )


@attack(short=True)
def fetch_much_and_not_read(a):
    a.hold(wire.fetch(a.topic([LARGE] * 5), [0] * 14, most=55 * MIB) * 3, 200)


@attack()
def fetch_one_byte_of_a_huge_batch(a):
    topic = a.topic(
        [raw_batch(record(bytes(20 * MIB)))], settings=[(b"max.message.bytes", b"100000000")]
    )
    a.hold(wire.fetch(topic, [0], most=1), 200)


@attack()
def fetch_a_tiny_batch_in_front_of_a_large_one(a):
    a.flood(wire.fetch(a.topic([TINY, LARGE, LARGE]), [0] * 1000, most=50 * MIB, each=900_000), 2)


@attack()
def fetch_very_many_tiny_batches(a):
    a.flood(wire.fetch(a.topic([TINY] * MANY), [0] * 40, most=55 * MIB))


@attack()
def open_large_fetch_sessions(a):
    a.flood(wire.fetch_in_session(a.topic(), dict.fromkeys(range(MANY), 0)), 4)


@attack()
def open_many_fetch_sessions(a):
    a.flood(wire.fetch_in_session(a.topic(), {0: 0}))


# --- decompression ---


@attack()
def produce_gzip_bombs(a):
    a.flood(wire.produce(a.topic(), [gzipped(60 * MIB)]), 50)


@attack(short=True)
def produce_zstd_bombs(a):
    run_of_zeros = (128 * 1024 << 3 | 2).to_bytes(3, "little") + b"\0"
    a.flood(
        wire.produce(
            a.topic(), [raw_batch(b"\x28\xb5\x2f\xfd\0\x88" + run_of_zeros * 8000, wire.ZSTD)]
        ),
        50,
    )


@attack()
def produce_snappy_bombs(a):
    copies = 340_000
    a.flood(
        wire.produce(
            a.topic(),
            [raw_batch(varint(1 + 64 * copies) + b"\0\0" + b"\xfe\1\0" * copies, wire.SNAPPY)],
        )
    )


@attack()
def produce_gzip_of_empty_members(a):
    a.flood(wire.produce(a.topic(), [raw_batch(gzip.compress(b"") * 50_000, wire.GZIP)]))


@attack()
def have_noise_compressed(a):
    topic = a.topic(settings=[(b"compression.type", b"gzip")])
    a.flood(wire.produce(topic, [raw_batch(record(random.Random(1).randbytes(900_000)))]))


@attack()
def search_a_record_with_millions_of_headers(a):
    a.flood(wire.list_offsets(a.topic([gzipped(empty_headers=20_000_000)]), [0]), 50)


# --- metadata ---


@attack(short=True)
def set_numbers_with_leading_zeros(a):
    topic = a.topic()
    assert (
        unpack_from(">h", a.ask(wire.set_config([topic], b"retention.ms", b"9".zfill(MIB))), 6)[0]
        == INVALID_CONFIG
    )
    a.flood(wire.set_config([topic], b"retention.ms", b"9".zfill(95_000_000)), 2, CLOSED)


@attack()
def fill_the_metadata_with_settings(a):
    topics, replicas = names(100), b",".join(b"%d:1" % partition for partition in range(4000))
    a.ask(wire.create_topics(topics))
    responses = [
        a.ask(wire.set_config([topic], b"leader.replication.throttled.replicas", replicas))
        for topic in topics
    ]
    assert b"as large as they may be" in responses[-1]


@attack()
def misspell_many_settings(a):
    a.flood(wire.create_topics(names(5000), settings=[(b"message.timestamp.difference", b"1")]))


@attack(short=True)
def validate_huge_topics(a):
    a.flood(wire.create_topics(names(5000), partitions=9999, validate_only=True))


@attack()
def validate_huge_growth(a):
    a.flood(
        request(
            37, 0, array([string(a.topic()) + pack(">ii", 9999, -1)]) + pack(">i?", 1000, True)
        ),
        200,
    )


@attack()
def elect_one_leader_many_times(a):
    a.flood(
        request(43, 0, array([string(a.topic()) + array([bytes(4)] * MANY)]) + pack(">i", 1000))
    )


@attack()
def delete_many_unknown_topics(a):
    a.flood(wire.delete_topics(names(5000)) + wire.delete_topics(names(MANY)))


@attack()
def create_and_delete_topics(a):
    a.flood(wire.create_topics(names(5), partitions=10) + wire.delete_topics(names(5)), 5)


@attack()
def create_thousands_of_partitions(a):
    assert a.create(b"wide", partitions=6000) == 0
    assert a.create(b"wider", partitions=6000) == POLICY_VIOLATION
    a.ask(wire.delete_topics([b"wide"]))


# --- producers ---


@attack(short=True)
def use_producer_ids_in_advance(a):
    topic, last = a.topic(), a.producer_id()
    assert (
        a.write(topic, [raw_batch(record(b"junk"), producer=last + n) for n in range(1, 2000)])
        == UNKNOWN_PRODUCER_ID
    )
    assert a.write(topic, [raw_batch(record(b"honest"), producer=a.producer_id())]) == 0
    assert b"honest" in a.ask(wire.fetch(topic, [0]))


@attack(short=True)
def make_up_many_producer_ids(a):
    a.flood(
        wire.produce(a.topic(), [raw_batch(record(b""), producer=2**62 + n) for n in range(MANY)])
    )


@attack()
def take_producer_ids(a):
    a.flood(wire.INIT_PRODUCER_ID * 1000)


@attack()
def use_many_real_producer_ids(a):
    topic = a.topic([raw_batch(record(b""), producer=a.producer_id()) for _ in range(11_000)])
    assert a.write(topic, [raw_batch(record(b""), producer=a.producer_id())]) != 0


# --- descriptors ---


@attack(descriptors=256, short=True)
def open_more_connections_than_descriptors(a):
    a.hold(wire.API_VERSIONS, 500)
    a.topic([TINY] * 20, partitions=20)


@attack(descriptors=256)
def connect_again_and_again_at_the_limit(a):
    a.flood(wire.API_VERSIONS, 150, CLOSED)


@attack(descriptors=256, short=True)
def create_more_partitions_than_descriptors(a):
    assert a.create(b"wide", partitions=300) == POLICY_VIOLATION
    a.ask(wire.metadata(names(300)))
    assert 50 < sum(a.write(name, [TINY]) == 0 for name in names(300)) < 100


@attack(descriptors=256, short=True)
def write_more_segments_than_descriptors(a):
    a.flood(
        wire.produce(
            a.topic(settings=TINY_SEGMENTS + [(b"flush.messages", b"1000000")]), [TINY] * 3000
        ),
        2,
    )


@attack(descriptors=256, short=True)
def read_more_segments_than_descriptors(a):
    topic = a.topic(settings=TINY_SEGMENTS)
    for batches in [[raw_batch(record(b"old" * 50))] * 6] * 50 + [[TINY] * MANY]:
        assert a.write(topic, batches) == 0
    assert a.ask(wire.fetch(topic, range(300), each=250)).count(b"old" * 50) == 300


# --- a cluster; `a` talks to the leader of "replicated" ---


def quorum_frame(view, kind, term, body, sender=bytes(16)):
    keys = (
        pack(">i", 99) + sender + NO_TAGS + pack(">i", view.quorum["leader"]) + bytes(16) + NO_TAGS
    )
    envelope = compact_string(view.cluster_id) + keys + pack(">i", term) + NO_TAGS
    return wire.sized(pack(">hh", 10_000 + kind, 0) + envelope + body + NO_TAGS)


def position(term, index):
    return pack(">iq", term, index) + NO_TAGS


@attack(table=ON_A_CLUSTER)
def announce_requests_to_the_controller(a, view):
    a.hold(pack(">ihh", MIB, 3, 1), 300, view.controller)


@attack(table=ON_A_CLUSTER, short=True)
def fill_memory_and_connections_of_the_controller(a, view):
    a.hold(request(55, 0, bytes(MIB))[:-1], 800, view.controller)


@attack(table=ON_A_CLUSTER)
def ask_for_a_vote_in_a_huge_term(a, view):
    a.flood(
        quorum_frame(view, 0, 2**30 - 1, b"\0" + position(0, 0)), 2, CLOSED, address=view.controller
    )


@attack(table=ON_A_CLUSTER)
def pose_as_a_second_leader(a, view):
    heartbeat = position(0, 0) + compact_array([]) + bytes(16)
    a.flood(
        quorum_frame(view, 2, view.quorum["epoch"], heartbeat), 2, CLOSED, address=view.controller
    )


@attack(table=ON_A_CLUSTER, short=True)
def commit_a_forged_entry(a, view):
    term, last = view.quorum["epoch"], view.quorum["high_watermark"]
    entry = position(term + 1, last + 1) + compact_string(b"\xff") + NO_TAGS
    append = position(term, last) + compact_array([entry]) + pack(">qq", last + 1, 0)
    a.flood(quorum_frame(view, 2, term + 1, append), 2, CLOSED, address=view.controller)


@attack(table=ON_A_CLUSTER)
def observe_in_crowds(a, view):
    frames = [
        quorum_frame(view, 8, view.quorum["epoch"], position(0, 0), pack(">qq", 1, n))
        for n in range(10_000)
    ]
    a.flood(b"".join(frames), 2, CLOSED, address=view.controller)


@attack(table=ON_A_CLUSTER)
def register_as_a_living_broker(a, view):
    voter = view.quorum["voters"][0]
    listener = (
        compact_string(b"PLAINTEXT") + compact_string(b"localhost") + pack(">Hh", 1, 0) + NO_TAGS
    )
    feature = compact_string(b"metadata.version") + pack(">hh", 1, 1) + NO_TAGS
    body = (
        pack(">i", voter["node"])
        + compact_string(view.cluster_id)
        + b"\xff" * 16
        + compact_array([listener])
    )
    body += (
        compact_array([feature])
        + b"\0\0"
        + compact_array([base64.urlsafe_b64decode(voter["directory"] + "==")])
    )
    client = wire.Connection(view.controller)
    a.callback(client.close)
    response = client.ask(request(62, 3, NO_TAGS + body + pack(">q", -1) + NO_TAGS))
    assert unpack_from(">h", response, 5)[0] == CLUSTER_AUTHORIZATION_FAILED


@attack(table=ON_A_CLUSTER, short=True)
def fetch_much_as_a_follower(a, view):
    assert a.write(b"replicated", [LARGE] * 4) == 0
    a.hold(wire.fetch(b"replicated", [0] * 14, most=55 * MIB, replica=view.follower), 60)


@attack(table=ON_A_CLUSTER)
def acknowledge_for_a_follower(a, view):
    _, offset = wire.produced(b"replicated", a.ask(wire.produce(b"replicated", [TINY], acks=1)))
    response = a.ask(wire.fetch(b"replicated", [offset + 1], replica=view.follower))
    assert unpack_from(">h", response, 18 + len(b"replicated"))[0] == CLUSTER_AUTHORIZATION_FAILED


@attack(table=ON_A_CLUSTER)
def crowd_out_heartbeats_with_decisions(a, view):
    a.flood(
        wire.create_topics([b"wide"], partitions=9999, replicas=3, validate_only=True),
        300,
        address=view.not_controller,
    )


@attack(table=ON_A_CLUSTER)
def replicate_thousands_of_partitions(a, _):
    assert a.create(b"wide", partitions=3000, replicas=3) == 0
