"""Tests `faultline consume`, `group`, `config` and `health` with share groups, on real brokers."""

import signal
import subprocess

import pytest
from coordinators import faultline

from broker import Broker, wait_until
from support import program

FAILED, USAGE = 1, 2
CONSUME = "consume jobs --group-protocol share --format %v:%d, --group"


@pytest.fixture(scope="module")
def address():
    with Broker("offsets.topic.num.partitions=1") as broker:
        program.faultline("produce", "jobs", "-b", broker.address, input="a\nb\nc\nd\n")
        yield broker.address


@pytest.fixture
def ask(address):
    return lambda line, status=0: faultline(address, *line.split(), status=status)


def test_a_member_acknowledges_just_what_it_has_printed(ask):
    assert ask(f"{CONSUME} one --from 1 -c 1 --acknowledge release") == "b:1,"
    assert ask(f"{CONSUME} one --from earliest -c 2 --acknowledge reject") == "b:2,c:1,"
    assert ask(f"{CONSUME} one -e") == "d:1,"
    assert ask(f"{CONSUME} one -e") == ""


def test_the_settings_of_a_group_say_where_it_starts(ask):
    ask("config set group two share.auto.offset.reset=earliest")
    assert ask("config get group two share.auto.offset.reset").endswith("=earliest *\n")
    assert ask(f"{CONSUME} two -c 1") == "a:1,"
    assert ask(f"{CONSUME} late -e") == ""
    assert "share.isolation.level" in ask(f"{CONSUME} two --isolation-level read_committed", USAGE)
    assert "--group-protocol" in ask("consume jobs --group two", FAILED)


def test_a_group_is_reset_described_and_deleted(ask):
    ask("group reset-offsets three --share --topic jobs --to-offset 3 --execute")
    ask("group reset-offsets three --shift-by -2 --execute")
    group = ask("group describe three --json")
    assert (group["type"], group["state"], group["lag"]) == ("share", "Empty", 3)
    assert [(row["start"], row["end"]) for row in group["offsets"]] == [(1, 4)]
    assert ask("health --json")["problems"] == []

    assert "whole topics" in ask("group delete three --topic jobs:0", USAGE)
    ask("group delete three --topic jobs")
    assert ask("group describe three --json")["offsets"] == []
    ask("group delete three")
    assert "GROUP_ID_NOT_FOUND" in ask("group describe three", FAILED)

    ask("group reset-offsets three --topic jobs --to-latest --execute")
    assert "consumer group" in ask("group reset-offsets three --share --to-latest", USAGE)


def test_a_member_is_shown_until_it_is_interrupted(ask, address):
    command = [program.FAULTLINE, *f"{CONSUME} four --from earliest -b {address}".split()]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as member:
        try:
            assert member.stdout.read(4) == b"a:1,"
            wait_until(lambda: ask("group describe four --json")["lag"] == 0, "the lag")
            assert ask("group describe four --json")["members"][0]["assignment"] == {"jobs": [0]}
            assert [one["type"] for one in ask("group list --state stable --json")] == ["share"]
            assert "NON_EMPTY_GROUP" in ask("group reset-offsets four --to-earliest", FAILED)
        finally:
            member.send_signal(signal.SIGINT)
    assert member.returncode == 0
    assert ask("group describe four --json")["members"] == []


@pytest.mark.nightly
def test_a_count_costs_the_records_on_other_brokers_no_attempt(tmp_path):
    cluster = "--dir", tmp_path / "cluster"
    brokers = program.faultline("cluster", "up", "--brokers", 3, *cluster).stdout.strip()
    try:
        faultline(brokers, "topic", "create", "jobs", "--partitions", 3)
        for partition in range(3):
            program.faultline("produce", "jobs", "-p", partition, "-b", brokers, input="a\na\n")
        for _ in range(6):
            assert faultline(brokers, *f"{CONSUME} g --from earliest -c 1".split()) == "a:1,"
    finally:
        program.faultline("cluster", "down", *cluster)


def test_releasing_costs_each_record_one_attempt(ask):
    assert ask(f"{CONSUME} five --from 2 -c 10 --acknowledge release") == "c:1,d:1,"
    assert ask(f"{CONSUME} five -e --acknowledge release") == "c:2,d:2,"
    assert ask(f"{CONSUME} five -e") == "c:3,d:3,"


def test_a_start_beyond_the_end_skips_no_future_record(ask):
    assert ask(f"{CONSUME} six --from 1000 -e") == ""
    assert ask("group describe six --json")["offsets"][0]["start"] == 4


def test_mistakes_that_would_look_like_an_empty_queue_are_named(ask, address):
    def errors(line, status=0):
        return program.faultline(*line.split(), "-b", address, status=status).stderr

    name = "config set group seven errors.deadletterqueue.topic.name=dlq.seven"
    assert "dlq.seven does not exist" in errors(name)
    ask("topic create dlq.seven")
    assert "takes no dead letters" in errors(name)
    ask("config set topic dlq.seven errors.deadletterqueue.group.enable=true")
    assert errors(name) == ""

    assert errors(f"{CONSUME} seven --from 4 -e") == ""
    assert "group reset-offsets seven" in errors(f"{CONSUME} seven --from earliest -e")

    ask("group reset-offsets eight --topic jobs --to-latest --execute")
    assert "--group-protocol" in errors(f"{CONSUME} eight -c 1", FAILED)
