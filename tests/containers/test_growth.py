"""The coordinators' topics get their replicas when more brokers join."""

import re

import pytest

from containers.nodes import eventually, nodes_fixture  # noqa: F401
from support.program import faultline

pytestmark = pytest.mark.ci


def in_sync_counts(described):
    return {len(isr.split(",")) for isr in re.findall(r"partition .* isr (\S+)", described)}


def test_offsets_of_the_first_broker_outlive_it(nodes):
    def read_in_group(node):
        words = "consume", "orders", "-g", "billing", "--from", "earliest", "--count", 1
        return nodes.call(node, *words).stdout

    def counts():
        return in_sync_counts(nodes.call(1, "topic", "describe", "__consumer_offsets").text)

    nodes.start_zookeeper()
    settings = "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=5"
    nodes.start_in_turn(1, settings=settings)
    nodes.write(1, replicas=1)
    assert read_in_group(1) == "first\n"
    assert counts() == {1}

    nodes.start_in_turn(2, 3, settings=settings)
    eventually(lambda: counts() == {3}, nodes.logs)
    nodes.wait_until_healthy(2, brokers=3)
    nodes.kill(1)
    assert "orders" in nodes.call(2, "group", "describe", "billing", "--timeout", "30s").text


def test_a_local_cluster_of_one_grows_too(folder):
    def cluster(*words):
        return faultline("cluster", *words, "--dir", folder / "cluster")

    def call(*words, **options):
        return faultline(*words, "-b", cluster("status", "--json").json["bootstrap"], **options)

    cluster("up", "--brokers", 1, "--set", "group.initial.rebalance.delay.ms=0")
    try:
        call("produce", "orders", input="first\n")
        call("consume", "orders", "-g", "billing", "--from", "earliest", "--count", 1)
        cluster("add")
        eventually(
            lambda: in_sync_counts(call("topic", "describe", "__consumer_offsets").text) == {2}
        )
    finally:
        cluster("down")
