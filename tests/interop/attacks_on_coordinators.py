"""Attacks that one client can try with groups and transactions. These attacks are added to the
table of attacks.py."""

import contextlib
import functools
import time
from struct import pack, unpack_from

import wire
from attacker import RESPONDED, CLOSED
from attacks import MANY, MIB, attack
from coordinators import (
    QUICK,
    Request,
    add_partition,
    commit,
    consumer_heartbeat,
    end_transaction,
    heartbeat,
    init_producer,
    join,
    partition_error,
    start_coordinators,
    sync,
)

# Far below the defaults, so that a short attack reaches them.
SETTINGS = (
    *QUICK,
    f"group.coordinator.max.bytes={8 * MIB}",
    f"transaction.coordinator.max.bytes={2 * MIB}",
)
(
    UNKNOWN_TOPIC_OR_PARTITION,
    OFFSET_METADATA_TOO_LARGE,
    ILLEGAL_GENERATION,
    INCONSISTENT_GROUP_PROTOCOL,
) = 3, 12, 22, 23
(
    INVALID_GROUP_ID,
    UNKNOWN_MEMBER_ID,
    INVALID_SESSION_TIMEOUT,
    INVALID_TXN_STATE,
    INVALID_PRODUCER_ID_MAPPING,
) = 24, 25, 26, 48, 49
INVALID_TRANSACTION_TIMEOUT, MEMBER_ID_REQUIRED, PRODUCER_FENCED, FENCED_MEMBER_EPOCH = (
    50,
    79,
    90,
    110,
)
UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION = 112, 128


def error_of(a, request):
    response = request.response(a.address)
    return (
        partition_error(response)
        if request.response_layout.endswith("[ih]]")
        else response[request.response_layout.index("h")]
    )


class Bystander:
    """A member of a group and a transactional producer, both older than the attack."""

    def __init__(self, a):
        _, self.generation, _, _, self.member, _ = join("honest").response(a.address)
        assert error_of(a, sync("honest", self.generation, self.member)) == 0
        self.commit = commit("honest", "canary", generation=self.generation, member=self.member)
        assert error_of(a, self.commit) == 0
        self.producer = init_producer("honest").response(a.address)[2:]

    def expect_service(self, a):
        for request in (
            heartbeat("honest", self.generation, self.member),
            self.commit,
            add_partition("honest", *self.producer, "canary"),
            end_transaction("honest", *self.producer),
        ):
            assert (error := error_of(a, request)) == 0, (
                f"the bystander got error {error} for {request}"
            )


def beside_a_bystander(short=False):
    def enter(function):
        @functools.wraps(function)
        def whole(a):
            start_coordinators(a.address)
            bystander = Bystander(a)
            function(a, bystander)
            bystander.expect_service(a)

        attack(short=short)(whole)

    return enter


def expect_refusals(a, *pairs):
    """Each request gets its error. Then many connections repeat them all."""
    for request, expected in pairs:
        assert (error := error_of(a, request)) == expected, (
            f"error {error} instead of {expected} for {request}"
        )
    a.flood(b"".join(request.frame() for request, _ in pairs))


def responses_to(a, requests):
    """Sends a hundred requests at a time, each on its own connection."""
    clients = [a.enter_context(contextlib.closing(wire.Connection(a.address))) for _ in range(100)]
    while some := list(zip(clients, requests)):
        for client, request in some:
            client.socket.sendall(request.frame())
        yield from [client.ask(b"") for client, _ in some]


def fill(a, request_for, error_at, accepted=0):
    """Sends request_for(0), request_for(1), ... until the broker refuses. It must refuse well
    before a million. `error_at` is the position of the error in a response. Returns the responses
    so far."""
    responses, errors, deadline = [], set(), time.monotonic() + 40
    for response in responses_to(a, map(request_for, range(200_000))):
        assert time.monotonic() < deadline, f"no refusal in {len(responses)} responses"
        responses.append(response)
        errors.add(unpack_from(">h", response, error_at)[0])
        if accepted in errors and len(errors) > 1:
            return responses
    raise AssertionError(f"the only responses were {errors}")


@beside_a_bystander(short=True)
def forge_members_generations_and_protocols(a, honest):
    future = honest.generation + 1000
    assert error_of(a, consumer_heartbeat("modern", "m", topics=["canary"])) == 0
    expect_refusals(
        a,
        (join("honest", kind="connect"), INCONSISTENT_GROUP_PROTOCOL),
        (join("honest", protocol="own"), INCONSISTENT_GROUP_PROTOCOL),
        (join("honest", "forged"), UNKNOWN_MEMBER_ID),
        (join("honest", session_ms=-1), INVALID_SESSION_TIMEOUT),
        (join(""), INVALID_GROUP_ID),
        (join("modern", kind="connect"), INCONSISTENT_GROUP_PROTOCOL),
        (sync("honest", honest.generation, "forged"), UNKNOWN_MEMBER_ID),
        (sync("honest", future, honest.member), ILLEGAL_GENERATION),
        (heartbeat("honest", honest.generation, "forged"), UNKNOWN_MEMBER_ID),
        (heartbeat("honest", future, honest.member), ILLEGAL_GENERATION),
        (consumer_heartbeat("modern", "forged", 1), UNKNOWN_MEMBER_ID),
        (consumer_heartbeat("modern", "m", future), FENCED_MEMBER_EPOCH),
        (
            consumer_heartbeat("modern", "n", topics=["canary"], assignor="own"),
            UNSUPPORTED_ASSIGNOR,
        ),
        (consumer_heartbeat("modern", "n", regex="("), INVALID_REGULAR_EXPRESSION),
    )


@beside_a_bystander(short=True)
def forge_commits_and_transactions(a, honest):
    producer, epoch = honest.producer
    expect_refusals(
        a,
        (commit("honest", "canary"), UNKNOWN_MEMBER_ID),
        (
            commit("honest", "canary", generation=honest.generation + 1, member=honest.member),
            ILLEGAL_GENERATION,
        ),
        (commit("own", "none"), UNKNOWN_TOPIC_OR_PARTITION),
        (commit("own", "canary", [-1]), UNKNOWN_TOPIC_OR_PARTITION),
        (commit("own", "canary", metadata="m" * 5000), OFFSET_METADATA_TOO_LARGE),
        (init_producer("honest", 2**31 - 1), INVALID_TRANSACTION_TIMEOUT),
        (add_partition("honest", producer, epoch, "none"), UNKNOWN_TOPIC_OR_PARTITION),
        (add_partition("honest", producer + 1, epoch, "canary"), INVALID_PRODUCER_ID_MAPPING),
        (end_transaction("honest", producer, epoch + 5), PRODUCER_FENCED),
        (end_transaction("honest", producer, epoch), INVALID_TXN_STATE),
    )


@beside_a_bystander(short=True)
def commit_for_a_million_groups(a, _):
    fill(a, lambda number: commit(f"group-{number}", "canary"), error_at=-2)
    a.flood(Request(16, 0, "", [], "").frame(), 100, expect=None)  # lists them, and does not read


@beside_a_bystander()
def join_a_million_groups(a, _):
    fill(
        a, lambda number: consumer_heartbeat(f"group-{number}", "m", topics=["canary"]), error_at=5
    )


@beside_a_bystander()
def join_one_group_a_million_times(a, _):
    fill(
        a,
        lambda number: consumer_heartbeat("crowd", f"{number:0200}", topics=["canary"]),
        error_at=5,
    )


@beside_a_bystander()
def ask_for_a_million_member_ids(a, _):
    fill(a, lambda _: join("crowd", version=4), error_at=4, accepted=MEMBER_ID_REQUIRED)


@beside_a_bystander(short=True)
def subscribe_to_a_million_topics(a, _):
    for count, expected in ((10**6, CLOSED), (10**5, RESPONDED)):
        topics = wire.array([b"\0\5%05x" % number for number in range(count)])
        a.flood(join("classic", metadata=b"\0\0" + topics + pack(">i", -1)).frame(), 2, expected)
    a.flood(
        consumer_heartbeat("modern", "m", topics=[str(number) for number in range(MANY)]).frame(), 2
    )


@beside_a_bystander()
def subscribe_to_costly_expressions(a, _):
    a.flood(
        b"".join(
            consumer_heartbeat("modern", "m", regex=f"(.*a.{{{size}}})" * 20).frame()
            for size in range(1, 1000, 7)
        )
    )


@beside_a_bystander(short=True)
def bring_a_gigabyte_of_metadata(a, _):
    a.flood(pack(">ihh", 1024 * MIB, 11, 1), 2, CLOSED)
    a.flood(join("heavy", metadata=bytes(20 * MIB)).frame(), 2, CLOSED)
    fill(a, lambda number: join(f"group-{number}", kind="own", metadata=bytes(100_000)), error_at=0)


@beside_a_bystander(short=True)
def ask_for_one_large_group_many_times(a, _):
    _, generation, _, _, member, _ = join("heavy", kind="own", metadata=bytes(200_000)).response(
        a.address
    )
    assert error_of(a, sync("heavy", generation, member, bytes(200_000))) == 0
    assert error_of(a, commit("wordy", "canary", metadata="m" * 4096)) == 0
    a.hold(Request(15, 0, "<s>", [["heavy"] * MANY], "").frame(), 10)
    a.hold(Request(9, 1, "s[s<i>]", ["wordy", [["canary", [0] * MANY]]], "").frame(), 10)


@beside_a_bystander(short=True)
def begin_a_million_transactions_and_end_none(a, _):
    responses = fill(a, lambda number: init_producer(f"id-{number}", 3_600_000), error_at=4)
    topic = a.topic().decode()
    beginnings = [
        add_partition(f"id-{number}", *unpack_from(">qh", response, 6), topic)
        for number, response in enumerate(responses)
    ]
    assert sum(response.endswith(b"\0\0") for response in responses_to(a, iter(beginnings))) > 100
