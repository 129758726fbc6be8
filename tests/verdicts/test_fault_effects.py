"""A fault counts only if it has affected something. Each is tried with and without a victim."""

import pytest

from support.program import ANY_STATUS, faultline

# The broker has no traffic with a client that is down.
BASE = """duration = "2s"
topic = [{ name = "t" }]
producer = [{ name = "w", every = "10ms" }]
consumer = [{ name = "r" }]
"""
BUSY, IDLE = 'node = "w-0", peer = "broker-0"', 'node = "broker-0", peer = "r-0"'
DOWN = '{ at = "400ms", kind = "kill", restart_after = "1s" }, '
GONE = '{ at = "1ms", kind = "kill", node = "r-0", restart_after = "1s" }, '
RESET = '{ at = "600ms", kind = "reset", node = "w-0" }, '
LONG, BRIEF = 'for = "500ms"', 'for = "1ns"'

# For each kind: the parameters with which it has an effect, those with which it has none, and the
# faults that come before it in each of the two cases.
KINDS = {
    **{
        kind: (f"{BUSY}, {LONG}", f"{IDLE}, {LONG}", "", GONE)
        for kind in ("partition", "one_way_partition", "clog", "short_reads", "slow_network")
    },
    "packet_loss": (f"{BUSY}, {LONG}, share = 1", f"{IDLE}, {LONG}, share = 1", "", GONE),
    "reset": (BUSY, IDLE, "", GONE),
    "half_open": (BUSY, IDLE, "", GONE),
    "refuse": (f"{BUSY}, {LONG}", f"{BUSY}, {LONG}", RESET, ""),
    "slow_reader": (f"{BUSY}, {LONG}, share = 1", f"{BUSY}, {LONG}, share = 1", RESET, ""),
    "split": (LONG, BRIEF, "", ""),
    "swizzle": (LONG, BRIEF, "", ""),
    **{
        kind: (LONG, LONG, "", DOWN)
        for kind in ("slow_disk", "disk_stall", "read_only", "slow_node")
    },
}


def idle_faults(folder, before, kind, parameters, base=BASE):
    fault = f'{{ at = "500ms", kind = "{kind}", {parameters} }}'
    (folder / "s.toml").write_text(f"{base}fault = [{before}{fault}]")
    ran = faultline("run", "s.toml", "--json", "--no-shrink", status=ANY_STATUS)
    assert ran.returncode in (0, 1), ran.text
    idle = [text for text in ran.json["warnings"] if f"({kind} at 500ms) had no effect" in text]
    assert ran.json["conclusion"]["outcome"] == ("tested-nothing" if idle else "passed"), ran.text
    return idle


@pytest.mark.parametrize("kind", KINDS)
def test_a_fault_without_a_victim_has_tested_nothing(kind, folder):
    effective, idle, before_effective, before_idle = KINDS[kind]
    assert not idle_faults(folder, before_effective, kind, effective)
    assert idle_faults(folder, before_idle, kind, idle)


def test_a_partition_that_prolongs_another_has_an_effect(folder):
    first = f'{{ at = "100ms", kind = "partition", {BUSY}, for = "500ms" }}, '
    assert not idle_faults(folder, first, "partition", f"{BUSY}, {LONG}")


def test_a_request_without_a_response_has_none_to_hold(folder):
    hold = f'{BUSY}, {LONG}, request = "Produce"'
    assert not idle_faults(folder, "", "hold_response", hold)
    unanswered = BASE.replace('"10ms"', '"10ms", acks = "0", idempotent = false')
    assert idle_faults(folder, "", "hold_response", hold, unanswered)


def test_random_faults_need_an_effect_in_only_one_seed(folder):
    (folder / "s.toml").write_text(BASE + 'chaos.kill.every = "4s"')
    seeds = faultline("run", "s.toml", "--seeds=6", "--jobs=1", "--json").json["seeds"]
    idle = next(seed["seed"] for seed in seeds if seed["effective_faults"] == 0)
    assert "no fault was injected" in faultline("run", "s.toml", "--seed", idle, status=1).stdout
    faultline("run", "s.toml", "--seed", idle, "--set", 'checks.tolerate=["not-performed"]')
