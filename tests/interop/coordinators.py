"""Shared code of the tests of groups and transactions: quick coordinators, the commands that look
at them, and their requests."""

import contextlib
from typing import NamedTuple

from wire import Client, frame, write

from broker import wait_until
from support import program

# With one partition each, all groups have one coordinator, and all transactions have one.
QUICK = (
    "offsets.topic.num.partitions=1",
    "transaction.state.log.num.partitions=1",
    "group.initial.rebalance.delay.ms=0",
    "group.min.session.timeout.ms=1000",
)


def faultline(address, *words, status=0):
    """Returns stdout, parsed if the command has --json; stderr if it has failed without an
    output."""
    done = program.faultline(*words, "-b", address, status=status)
    if status and not done.stdout:
        return done.stderr
    return done.json if "--json" in words else done.stdout


@contextlib.contextmanager
def coordinator_lost(cluster, topic, fault):
    """The leader of the internal topic is killed or paused and has a successor; it comes back at
    the end."""

    def leader(address):
        return Client(address).partition(topic)["leader"]

    addresses = {node["node"]: node["address"] for node in cluster.status["nodes"]}
    victim = leader(addresses[1])
    other = next(address for node, address in addresses.items() if node != victim)
    cluster.run(fault, str(victim))
    try:
        wait_until(lambda: leader(other) not in (victim, -1), "a new coordinator")
        yield
    finally:
        cluster.run({"kill": "restart", "pause": "resume"}[fault], str(victim))
    wait_until(
        lambda: victim in Client(other).partition(topic)["isr"], "the old coordinator to be in sync"
    )


class Request(NamedTuple):
    """The arguments of Client.call()."""

    key: int
    version: int
    layout: str
    values: list
    response_layout: str
    flexible: bool = False

    def frame(self):
        return frame(self.key, self.version, self.layout, self.values, self.flexible)

    def response(self, address):
        return Client(address).call(*self)


def subscription(topics):
    return write("h<s>y", [0, topics, None], False)


def join(
    group,
    member="",
    kind="consumer",
    protocol="range",
    metadata=subscription(["canary"]),
    session_ms=600_000,
    version=1,
):
    """Response: error, generation, protocol, leader, member, members; from version 2 on after a
    throttle time."""
    values = [group, session_ms, session_ms, member, kind, [[protocol, metadata]]]
    return Request(11, version, "siiss[sy]", values, "i" * (version >= 2) + "hisss[sy]")


def sync(group, generation, member, assignment=b""):
    return Request(14, 0, "sis[sy]", [group, generation, member, [[member, assignment]]], "hy")


def heartbeat(group, generation, member):
    return Request(12, 0, "sis", [group, generation, member], "h")


def consumer_heartbeat(group, member, epoch=0, topics=None, regex=None, assignor=None):
    """KIP-848. Response: throttle time, error, message, member, epoch; the rest is not read."""
    values = [
        group,
        member,
        epoch,
        None,
        None,
        60_000,
        topics,
        regex,
        assignor,
        [] if epoch == 0 else None,
    ]
    return Request(68, 1, "ssissi<s>ss[u<i>]", values, "ihssi", True)


def commit(group, topic, partitions=(0,), offset=0, generation=-1, member="", metadata=""):
    topics = [[topic, [[partition, offset, metadata] for partition in partitions]]]
    return Request(8, 2, "sisq[s[iqs]]", [group, generation, member, -1, topics], "[s[ih]]")


def init_producer(transactional_id, timeout_ms=600_000):
    """Response: throttle time, error, producer id, epoch."""
    return Request(22, 0, "si", [transactional_id, timeout_ms], "ihqh")


def add_partition(transactional_id, producer, epoch, topic):
    return Request(
        24, 2, "sqh[s<i>]", [transactional_id, producer, epoch, [[topic, [0]]]], "i[s[ih]]"
    )


def end_transaction(transactional_id, producer, epoch):
    return Request(26, 2, "sqhb", [transactional_id, producer, epoch, True], "ih")


def partition_error(response):
    """Of the first partition, in a response that ends with topics."""
    return response[-1][0][1][0][1]


def start_coordinators(address):
    """Has a single broker create both internal topics, and waits until it has loaded them."""
    for kind in (0, 1):
        wait_until(
            lambda: Request(10, 1, "sb", ["any", kind], "ih").response(address)[1] == 0,
            "a coordinator",
        )
    for noun in ("group", "transaction"):
        faultline(address, noun, "list")
