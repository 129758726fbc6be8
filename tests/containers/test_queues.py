"""A share group neither skips a record nor stops in silence, and gives no member new rights."""

import pytest

from containers.nodes import AUTHORIZER, eventually, nodes_fixture  # noqa: F401
from support.program import ANY_STATUS

pytestmark = pytest.mark.ci

EARLIEST = "share.auto.offset.reset=earliest"
LETTERS = "errors.deadletterqueue.topic.name=dlq.jobs"
ENABLED = "--set", "errors.deadletterqueue.group.enable=true"


def work(nodes, node, group, count, *options, **more):
    words = "consume", "jobs", "-g", group, "--group-protocol", "share", "--count", count
    return nodes.call(node, *words, *options, **more)


def start_and_lag(nodes, node, group):
    words = nodes.call(node, "group", "describe", group, status=ANY_STATUS).stdout.split()
    return words[-4:-3] + words[-2:-1]


def test_a_log_that_begins_again_and_grows_past_the_groups_is_delivered_whole(nodes):
    for node in 1, 2, 3:
        nodes.start_static(node, (1, 2, 3), "offsets.topic.num.partitions=3")
    nodes.wait_for(" ready on ", 1, 2, 3)
    nodes.wait_until_healthy(1, brokers=3)
    nodes.call(1, "topic", "create", "jobs", "--partitions", 1, "--replication-factor", 1)
    nodes.call(1, "config", "set", "group", "workers", EARLIEST)
    nodes.call(1, "produce", "jobs", input="old\n" * 10)
    work(nodes, 1, "workers", 10)
    reset = "--share", "--topic", "jobs", "--to-latest", "--execute"
    nodes.call(1, "group", "reset-offsets", "never-started", *reset)

    leader = int(nodes.call(1, "topic", "describe", "jobs").stdout.splitlines()[1].split()[3])
    nodes.kill(leader, empty=True)
    nodes.start_static(leader, (1, 2, 3))
    nodes.wait_for(" ready on ", leader)
    nodes.call(leader, "produce", "jobs", input="new\n" * 15)
    for group in "workers", "never-started":
        assert start_and_lag(nodes, leader, group) == ["0", "15"]
        assert work(nodes, leader, group, 15).stdout == "new\n" * 15
    assert "share.state_cut" in nodes.log(leader)
    assert "had an unclean election" in nodes.call(leader, "health", status=1).text


def test_health_names_a_queue_whose_letter_cannot_be_written(nodes):
    nodes.start_static(1, [1])
    nodes.wait_for(" ready on ", 1)
    nodes.call(1, "topic", "create", "dlq.jobs", *ENABLED, "--set", "cleanup.policy=compact")
    nodes.call(1, "config", "set", "group", "workers", EARLIEST, LETTERS)
    nodes.call(1, "produce", "jobs", input="no key\n")
    work(nodes, 1, "workers", 1, "--acknowledge", "reject")
    eventually(lambda: "share group workers" in nodes.call(1, "health", status=ANY_STATUS).text)
    nodes.call(1, "config", "set", "topic", "dlq.jobs", "cleanup.policy=delete")
    nodes.wait_until_healthy(1, brokers=1)


def test_a_member_needs_the_right_to_write_dead_letters(nodes):
    nodes.start_static(1, [1], AUTHORIZER, "allow.everyone.if.no.acl.found=true")
    nodes.wait_for(" ready on ", 1)
    nodes.call(1, "topic", "create", "dlq.jobs", *ENABLED)
    nodes.call(1, "config", "set", "group", "workers", EARLIEST, LETTERS)
    nodes.call(1, "produce", "jobs", input="forged\n")
    grant = "acl", "add", "--operation", "write", "--topic", "dlq.jobs", "--principal"
    nodes.call(1, *grant, "other")
    refused = work(nodes, 1, "workers", 1, "--acknowledge", "reject", status=ANY_STATUS)
    assert refused.returncode != 0 and "dlq.jobs" in refused.stderr
    nodes.call(1, *grant, "ANONYMOUS")
    assert work(nodes, 1, "workers", 1, "--acknowledge", "reject").stdout == "forged\n"
