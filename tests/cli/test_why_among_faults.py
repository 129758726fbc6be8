"""In a run with several faults and losses, a chain has the cause of its own finding."""

import re

from support.program import faultline

CLUSTER = """
cluster = { brokers = 3, dedicated_controllers = true, config = { "min.insync.replicas" = 1 } }
"""
TWO_TOPICS = CLUSTER + 'topic = [{ name = "a" }, { name = "b" }]\n'


def cut_off(partition, at):
    return f"""[[fault]]
    at = "{at}"
    kind = "partition"
    node = "leader of {partition}"
    peer = "servers"
    for = "2500ms"
    """


def chain_of(folder, text, rule, duration):
    (folder / "s.toml").write_text(f'duration = "{duration}"\n{text}')
    options = "--no-shrink", "--rule", rule, "--budget=0s", "--json"
    return faultline("why", folder / "s.toml", *options).json["explanation"]["chain"]


def text_of(chain):
    return "; ".join(link["text"] for link in chain)


def test_a_lost_write_is_explained_and_counted_without_the_records_with_acks_1(folder):
    text = """topic = [
      { name = "logs" },
      { name = "orders", config = { "unclean.leader.election.enable" = true } },
    ]
    producer = [
      { name = "hasty", topics = ["logs"], acks = "1", every = "5ms" },
      { name = "careful", topics = ["orders"], every = "100ms" },
    ]
    [[fault]]
    at = "100ms"
    kind = "partition"
    node = "leader of orders-0"
    peer = "brokers"
    for = "3s"
    [[fault]]
    at = "2900ms"
    kind = "power_loss"
    node = "leader of orders-0"
    restart_after = "2s"
    """
    for larger_loss in cut_off("logs-0", "5s"), "":
        told = text_of(chain_of(folder, CLUSTER + text + larger_loss, "lost-write", "8s"))
        assert re.search("committed records of orders-0 alone.*off its log of orders-0", told)
        assert "off its log of logs-0" not in told
        assert re.search(r" \d\d of \d{2,3} acknowledged records are lost \(acks=all\)$", told)


def test_a_truncation_of_records_with_acks_1_has_lost_none_with_acks_0(folder):
    text = """producer = [
      { name = "zero", topics = ["a"], acks = "0", every = "10ms", batch = 1, sends = 100 },
      { name = "one", topics = ["a"], acks = "1", every = "20ms", from = "4s" },
    ]
    [[fault]]
    at = "500ms"
    kind = "half_open"
    node = "zero-0"
    """
    chain = chain_of(folder, TWO_TOPICS + text + cut_off("a-0", "5s"), "lost-acks-0", "9s")
    assert not any(link.get("records_lost") for link in chain)
    assert "acks=1" not in text_of(chain)


def test_the_chain_follows_the_partition_of_its_record(folder):
    text = """producer = [
      { name = "pa", topics = ["a"], acks = "1", every = "50ms", batch = 2, sends = 170 },
      { name = "pb", topics = ["b"], acks = "1", every = "50ms", batch = 3, from = "11s" },
    ]
    """
    faults = cut_off("a-0", "1s") + cut_off("a-0", "6s") + cut_off("b-0", "12s")
    told = text_of(chain_of(folder, TWO_TOPICS + text + faults, "lost-acks-1", "16s"))
    assert "began to lead a-0" in told and "began to lead b-0" not in told


def test_a_stalled_group_is_explained_by_the_damaged_log_of_its_coordinator(folder):
    text = """cluster.brokers = 2
    cluster.dedicated_controllers = true
    topic = [{ name = "t", partitions = 2 }]
    producer = [{ name = "w" }]
    group = [{ name = "g", count = 2, stay = ["200ms", "500ms"] }]
    fault = [
      { at = "1500ms", kind = "bit_rot", node = "broker-0", path = "offsets-0/00", count = 200 },
      { at = "2s", kind = "kill", node = "broker-1", restart_after = "3s" },
      { at = "4500ms", kind = "kill", node = "broker-0", restart_after = "1s" },
    ]
    [cluster.config]
    "offsets.topic.num.partitions" = 1
    "offsets.topic.segment.bytes" = 2048
    "log.cleaner.backoff.ms" = 200
    "min.insync.replicas" = 1
    """
    assert "its log of __consumer_offsets-0" in text_of(chain_of(folder, text, "no-progress", "6s"))
