"""Fills a cluster with many topics, groups, transactions, users and quotas. A command for each of
them would cost more than all rows together."""

import contextlib
import io
import itertools
import struct

import coordinators
import wire
from coordinators import Request

from bench.versus.clusters import Failed, wait_for

GROUP, TRANSACTION = 0, 1
IN_REQUEST = 500
SCRAM_SHA_256 = 1


def ask_all(address, requests):
    """Sends the requests without waiting for each response, and returns the responses."""
    responses = []
    with contextlib.closing(wire.Connection(address)) as connection:
        for some in itertools.batched(requests, 100):
            connection.socket.sendall(b"".join(request.frame() for request in some))
            for request in some:
                size = int.from_bytes(connection.responses.read(4))
                body = io.BytesIO(connection.responses.read(size)[4:])
                wire.read("", body, request.flexible)  # The tags of the header.
                responses.append(wire.read(request.response_layout, body, request.flexible))
    return responses


def expect_no_errors(what, codes):
    if errors := set(codes) - {0}:
        raise Failed(f"{what}: the error codes {sorted(errors)}")


def any_broker(stage):
    return stage["servers"].split(",")[0]


def wait_until_all_know(stage, names, exist=True):
    def knows(address):
        request = Request(3, 4, "<s>b", [names, 0], "i[isis]si[hsb[hii<i><i>]]")
        topics = request.response(address)[-1]
        return all((error == 0) == exist for error, *_ in topics)

    for address in stage["servers"].split(","):
        wait_for("the metadata of the topics", lambda address=address: knows(address))


def create_topics(stage, names, partitions=1, replicas=1):
    for some in itertools.batched(names, IN_REQUEST):
        topics = [[name, partitions, replicas, [], []] for name in some]
        request = Request(19, 4, "[sih[i<i>][ss]]ib", [topics, 60_000, 0], "i[shs]")
        created = request.response(any_broker(stage))[1]
        expect_no_errors("CreateTopics", (topic[1] for topic in created))
    wait_until_all_know(stage, names)


def delete_topics(stage, names):
    """A row may have deleted some of them."""
    for some in itertools.batched(names, IN_REQUEST):
        Request(20, 1, "<s>i", [some, 60_000], "i[sh]").response(any_broker(stage))
    wait_until_all_know(stage, names, exist=False)


def use_topics(stage, names, partitions=1, replicas=1):
    stage.cleanup.callback(delete_topics, stage, names)
    create_topics(stage, names, partitions, replicas)


def produce_to_each(stage, topic, partitions, value):
    """Requires: one broker leads all partitions."""
    batch = wire.batch(value)
    for some in itertools.batched(range(partitions), IN_REQUEST):
        values = [None, -1, 60_000, [[topic, [[index, batch] for index in some]]]]
        written = Request(0, 7, "shi[s[iy]]", values, "[s[ihqqq]]").response(any_broker(stage))
        expect_no_errors("Produce", (partition[1] for partition in written[0][0][1]))


def coordinator(stage, kind):
    def found():
        request = Request(10, 1, "sb", ["any", kind], "ihsisi")
        _, error, _, _, host, port = request.response(any_broker(stage))
        return error == 0 and f"{host}:{port}"

    address = wait_for("a coordinator", found)
    # The command waits until the coordinator has loaded its log.
    stage.run(f"{('group', 'transaction')[kind]} list -b {address}")
    return address


def delete_groups(stage, groups):
    requests = [
        Request(42, 1, "<s>", [some], "i[sh]") for some in itertools.batched(groups, IN_REQUEST)
    ]
    ask_all(coordinator(stage, GROUP), requests)


def use_groups(stage, groups, topic):
    stage.cleanup.callback(delete_groups, stage, groups)
    commits = [coordinators.commit(group, topic) for group in groups]
    responses = ask_all(coordinator(stage, GROUP), commits)
    expect_no_errors("OffsetCommit", map(coordinators.partition_error, responses))


def use_members(stage, group, members, topic):
    address = coordinator(stage, GROUP)
    leaves = [coordinators.consumer_heartbeat(group, member, -1) for member in members]
    stage.cleanup.callback(ask_all, address, leaves)
    joins = [coordinators.consumer_heartbeat(group, member, 0, [topic]) for member in members]
    expect_no_errors("ConsumerGroupHeartbeat", (one[1] for one in ask_all(address, joins)))


def open_transactions(stage, ids, topic):
    """Each has one record in partition 0. Returns the requests that commit them."""
    address = coordinator(stage, TRANSACTION)
    begun = ask_all(address, map(coordinators.init_producer, ids))
    expect_no_errors("InitProducerId", (response[1] for response in begun))
    producers = [(name, *response[2:]) for name, response in zip(ids, begun, strict=True)]
    added = ask_all(address, (coordinators.add_partition(*one, topic) for one in producers))
    expect_no_errors("AddPartitionsToTxn", map(coordinators.partition_error, added))

    def write(name, producer, epoch):
        batch = wire.batch(producer=(producer, epoch, 0), transactional=True)
        values = [name, -1, 60_000, [[topic, [[0, batch]]]]]
        return Request(0, 7, "shi[s[iy]]", values, "[s[ihqqq]]")

    client = wire.Client(any_broker(stage))
    leader = client.brokers()[client.partition(topic)["leader"]]
    written = ask_all(leader, itertools.starmap(write, producers))
    expect_no_errors("Produce", map(coordinators.partition_error, written))
    return [coordinators.end_transaction(*one) for one in producers]


def use_open_transactions(stage, ids, topic):
    ends = open_transactions(stage, ids, topic)
    stage.cleanup.callback(ask_all, coordinator(stage, TRANSACTION), ends)


def use_users(stage, users):
    def alter(deleted, added):
        request = Request(51, 0, "[sb][sbiyy]", [deleted, added], "i[shs]", True)
        return [result[1] for result in request.response(any_broker(stage))[1]]

    for some in itertools.batched(users, IN_REQUEST):
        stage.cleanup.callback(alter, [[user, SCRAM_SHA_256] for user in some], [])
        added = [[user, SCRAM_SHA_256, 4096, b"salt", stage.random.randbytes(32)] for user in some]
        expect_no_errors("AlterUserScramCredentials", alter([], added))


def use_quotas(stage, users):
    (rate,) = struct.unpack(">q", struct.pack(">d", 1e6))

    def alter(some, removes):
        entries = [[[["user", user]], [["producer_byte_rate", rate, removes]]] for user in some]
        request = Request(49, 0, "[[ss][sqb]]b", [entries, 0], "i[hs[ss]]")
        return [result[0] for result in request.response(any_broker(stage))[1]]

    for some in itertools.batched(users, IN_REQUEST):
        stage.cleanup.callback(alter, some, removes=True)
        expect_no_errors("AlterClientQuotas", alter(some, removes=False))
