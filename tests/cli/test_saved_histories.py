"""Tests that a saved history gets the findings of its run, in both worlds."""

import json
import tomllib

import pytest

from support.program import ANY_STATUS, SCENARIOS, faultline

RETENTION = """
duration = "4s"
cluster = {{ brokers = 3, config = {{ "log.retention.check.interval.ms" = 200 }} }}
topic = [{{ name = "t", config = {{ {} }} }}]
producer = [{{ name = "p" }}]
consumer = [{{ name = "c" }}]
"""
LIMITS = {
    "retention": '"retention.ms" = 1000, "segment.ms" = 500',
    "retention_bytes": '"retention.bytes" = 4096, "segment.bytes" = 2048',
}
WORLDS = [
    pytest.param([], id="simulated"),
    pytest.param(["--real"], id="real", marks=pytest.mark.ci),
]
UNFENCED = """
system = "zookeeper"
duration = "6s"
client = [{ workload = "lock", count = 2, fencing = false }]
fault = [{ at = "1s", kind = "pause", node = "lock holder", for = "4s" }]
"""
SOME = """known-bugs/kip-207 known-bugs/kip-101 known-bugs/tombstone-dropped-early
    replication/acks-1-loss zookeeper/lock-without-fencing zookeeper/known-bugs/zookeeper-1412""".split()


def has_clients(file):
    """Programs are checked by their output, and the operator's procedures by their own ledger."""
    scenario = tomllib.loads(file.read_text())
    return "program" not in scenario and scenario.get("system", "kafka") in ("kafka", "zookeeper")


def tier_of(name):
    if name in SOME:
        return []
    return pytest.mark.ci if "zookeeper/" in name else pytest.mark.nightly


NAMES = [
    str(f.relative_to(SCENARIOS))[:-5] for f in sorted(SCENARIOS.rglob("*.toml")) if has_clients(f)
]


def run(scenario, *options, status=ANY_STATUS):
    words = "--no-shrink", "--json", "--history", "h.jsonl"
    return faultline("run", scenario, *words, *options, status=status).json["seeds"][0]


def check(*options, status=ANY_STATUS):
    return faultline("check", "h.jsonl", "--json", *options, status=status).json


def counts(anomalies):
    return sorted(
        (one.get("name") or one["anomaly"], one["failure"], one["count"]) for one in anomalies
    )


def edit(folder, change):
    """Calls change(header, events), and saves the result."""
    header, *events = map(json.loads, (folder / "h.jsonl").read_text().splitlines())
    change(header, events)
    (folder / "h.jsonl").write_text("".join(json.dumps(line) + "\n" for line in [header, *events]))


@pytest.mark.parametrize("name", [pytest.param(name, marks=tier_of(name)) for name in NAMES])
def test_check_gives_the_findings_of_the_run(name, folder):
    found = run(SCENARIOS / f"{name}.toml")["anomalies"]
    assert counts(check()["anomalies"]) == counts(one for one in found if one["in_history"])
    assert all(
        one["in_history"] for one in found if one["checker"] in ("log", "coordination checker")
    )


def test_a_finding_inside_the_servers_is_named_so(folder):
    assert "inner state " in faultline("run", "kip-101", "--no-shrink").stdout


@pytest.mark.parametrize("world", WORLDS)
@pytest.mark.parametrize("limit", LIMITS)
def test_retention_is_a_loss_only_if_it_comes_too_early(limit, world, folder):
    (folder / "s.toml").write_text(RETENTION.format(LIMITS[limit]))
    run("s.toml", *world, status=0)
    check(status=0)

    def keep_longer(header, _):
        header["guarantees"]["log"]["retention"][0][limit] *= 5

    edit(folder, keep_longer)
    assert "deleted-early" in {one["anomaly"] for one in check(status=1)["anomalies"]}


def test_a_bound_is_checked_again(folder):
    bound = 'property = [{ measure = "end_to_end_latency", at_most = "1ms" }]'
    (folder / "s.toml").write_text(RETENTION.format("") + bound)
    ran = run("s.toml", status=3)
    assert check(status=1)["findings"][0]["text"] == ran["findings"][0]["text"]


def test_the_command_of_a_saved_property_runs_only_with_consent(folder):
    (folder / "s.toml").write_text(
        'system = "zookeeper"\nduration = "1s"\nclient = [{ workload = "register" }]\n'
        """property = [{ name = "mine", command = "cat > seen; echo op 3 is wrong" }]"""
    )
    run("s.toml", status=1)
    assert (folder / "seen").read_text() == (folder / "h.jsonl").read_text()
    (folder / "seen").unlink()

    assert any("'mine'" in text for text in check(status=6)["not_checked"])
    assert not (folder / "seen").exists()
    assert counts(check("--allow-commands", status=1)["anomalies"]) == [
        ("property-violated", True, 1)
    ]


def test_a_misspelt_guarantee_is_refused_and_a_foreign_history_keeps_its_defaults(folder):
    run("kip-207")
    edit(folder, lambda header, _: header["guarantees"]["log"].update(key_ordre=True))
    assert 'unknown key "key_ordre"' in check(status=2)["reason"]
    edit(folder, lambda header, _: header.pop("guarantees"))
    assert "linearizable" in check(status=0)["not_checked"][0]


def test_a_run_whose_clients_were_not_checked_is_not_called_valid(folder):
    (folder / "s.toml").write_text(RETENTION.format("") + "checks.log = false")
    said = faultline("run", "s.toml", "--history", "h.jsonl", status=6).stdout
    assert said.startswith("no verdict")
    assert "checks.log" in check(status=6)["reason"]


@pytest.mark.ci
def test_a_real_failure_is_found_again_in_its_history_and_becomes_a_seed(folder):
    (folder / "s.toml").write_text(UNFENCED)
    found = run("s.toml", "--real", "--out", "out", status=1)["anomalies"]
    assert counts(check(status=1)["anomalies"]) == counts(found)

    shrunk = faultline("shrink", "out/s-real-seed-1", "--json").json
    assert shrunk["rule"] == "former-holder-accepted" and "real run" in shrunk["origin"]
    faultline("run", shrunk["file"], "--no-shrink", status=1)

    absent = faultline(
        "shrink", "out/s-real-seed-1", "--rule", "event-lost", "--budget", "1s", status=1
    )
    assert "gap in the simulator" in absent.stderr


@pytest.mark.ci
def test_all_recipes_are_checked_on_real_servers(folder):
    workloads = "lock election discovery watch read queue secrets".split()
    clients = ", ".join(f'{{ workload = "{name}", count = 2 }}' for name in workloads)
    (folder / "s.toml").write_text(
        f'system = "zookeeper"\nduration = "4s"\nclient = [{clients}]\n'
        'fault = [{ at = "2s", kind = "kill", node = "leader" }]'
    )
    run("s.toml", "--real", status=0)
    edit(folder, lambda _, events: events.remove(next(e for e in events if e["f"] == "event")))
    assert check(status=1)["findings"][0]["anomaly"] == "event-lost"


@pytest.mark.parametrize("world", WORLDS)
def test_a_printed_chain_keeps_the_step_that_has_lost_most(world, folder):
    (folder / "s.toml").write_text("""
duration = "8s"
cluster.brokers = 3
topic = [{ name = "t" }]
producer = [{ name = "p", count = 2, acks = "1" }]
fault = [
  { at = "500ms", kind = "kill", node = "leader of t-0", restart_after = "100ms" },
  { at = "3s", kind = "partition", groups = [["leader of t-0", "p-0"], ["brokers"]], for = "3s" },
  { at = "7s", kind = "delay", node = "active controller", latency = "100ms", for = "forever" },
]""")
    ran = faultline("run", "s.toml", "--json", "--out", "out", *world)
    chain = json.loads(next(folder.glob("out/*/report.json")).read_text())["explanation"]["chain"]
    largest = max(chain, key=lambda step: step.get("records_lost", 0))
    assert largest["records_lost"] > 20 and largest["text"] in " ".join(ran.stderr.split())
    assert "the network was split" in ran.stderr


@pytest.mark.parametrize("limit", LIMITS)
def test_a_skipped_record_must_have_been_due_at_that_time(limit, folder):
    (folder / "s.toml").write_text(RETENTION.format(LIMITS[limit]))
    run("s.toml", status=0)

    def skip_early(_, events):
        polls = [event for event in events if event["f"] == "poll" and event.get("value")]
        [poll for poll in polls if not poll.get("rebalanced")][1]["value"].pop(0)

    edit(folder, skip_early)
    assert check(status=1)["findings"][0]["anomaly"] == "deleted-early"


def test_a_history_cannot_move_the_cursor(folder):
    run("zookeeper/lock")
    edit(folder, lambda header, _: header["guarantees"].update(incomplete="\x1b[2J"))
    assert "\x1b" not in faultline("check", "h.jsonl", status=6).stdout


def succeeded(events, function):
    return [event for event in events if (event["f"], event["type"]) == (function, "ok")]


def found_after(folder, change):
    edit(folder, lambda _, events: change(events))
    return {one["anomaly"] for one in check(status=1)["anomalies"]}


@pytest.mark.parametrize(
    ("config", "anomaly"),
    [
        (LIMITS["retention"], "int-poll-skip"),
        ('"cleanup.policy" = "compact", "min.compaction.lag.ms" = 60000', "poll-skip"),
    ],
)
def test_a_log_that_shrinks_does_not_excuse_every_hole(config, anomaly, folder):
    (folder / "s.toml").write_text(RETENTION.format(config).replace('"p"', '"p", keys = 5'))
    run("s.toml", status=0)

    def make_hole(events):
        del next(poll for poll in succeeded(events, "poll") if len(poll["value"]) > 2)["value"][1]

    assert anomaly in found_after(folder, make_hole)


def test_a_group_may_not_skip_a_record_that_compaction_has_kept(folder):
    config = '"cleanup.policy" = "compact", "min.compaction.lag.ms" = 60000'
    scenario = RETENTION.format(config).replace('"p"', '"p", keys = 5')
    (folder / "s.toml").write_text(scenario + 'group = [{ name = "g" }]')
    run("s.toml", status=0)

    def make_hole(events):
        of_group = {event["op"] for event in events if "group" in event}
        polls = (poll for poll in succeeded(events, "poll") if poll["op"] in of_group)
        del [poll for poll in polls if len(poll["value"]) > 2][-1]["value"][1]

    assert "poll-skip" in found_after(folder, make_hole)


def test_a_group_cannot_find_an_offset_that_nobody_committed(folder):
    (folder / "s.toml").write_text(RETENTION.format("") + 'group = [{ name = "g" }]')
    run("s.toml", status=0)

    def invent(events):
        succeeded(events, "offset-fetch")[0]["value"][0][1] = 99999

    assert "lost-commit" in found_after(folder, invent)


@pytest.mark.parametrize("wrong", [{"acquired": 1}, {"client": "nobody"}])
def test_a_guarded_write_needs_an_acquired_lock(wrong, folder):
    (folder / "s.toml").write_text(UNFENCED.partition("fault =")[0])
    run("s.toml", status=0)
    assert found_after(
        folder, lambda events: succeeded(events, "guarded-write")[0]["value"].update(wrong)
    ) == {"two-lock-holders"}


def test_merge_and_convert_drop_no_guarantee_silently(folder):
    run("kip-207")
    (folder / "header.jsonl").write_text((folder / "h.jsonl").read_text().partition("\n")[0])
    assert (
        "cannot be merged"
        in faultline("check", "--merge", "h.jsonl", "header.jsonl", status=2).text
    )
    assert "guarantees" in faultline("convert", "--to", "edn", "--lossy", "h.jsonl").stderr

    run("zookeeper/lock-without-fencing")
    assert "cannot be converted" in faultline("convert", "--to", "edn", "h.jsonl", status=2).stderr


def test_a_tolerated_end_without_final_reads_is_not_valid_and_no_failure(folder):
    words = "run", "misdirected-write", "--seed", 7, "--history", "h.jsonl"
    assert "the clients were not checked in 1 seed" in faultline(*words).stdout.split("\n")[0]
    lost = (
        "duplicate unseen lost-write poll-skip int-poll-skip acknowledged-not-durable no-progress"
    )
    said = faultline(
        *words, "--set", f"checks.tolerate={json.dumps(lost.split())}", status=6
    ).stdout
    assert said.startswith("no verdict on the clients: 1 of 1 seed; the final reads did not")
    check(status=6)


def test_the_headline_names_the_failure_beside_an_allowed_loss(folder):
    run(SCENARIOS / "../examples/properties/unique-offsets.toml")
    said = faultline("check", "h.jsonl", "--allow-commands", status=1).stdout
    assert said.splitlines()[0].endswith("; property-violated")


def anomalies_of_log(folder, promises, events):
    header = {"format": "faultline-history", "version": 1, "partitions": ["t-0"]}
    lines = [header | {"guarantees": {"log": promises}}]
    lines += [{"time": time} | event for time, event in enumerate(events)]
    (folder / "h.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
    return {one["anomaly"]: one["text"] for one in check()["findings"]}


def joins(process, generation):
    event = {"process": process, "f": "rebalance", "group": "g", "generation": generation}
    return [event | {"type": "invoke"}, event | {"type": "ok", "value": [["t-0", None]]}]


def commits(process, generation):
    event = {"process": process, "f": "commit", "group": "g", "generation": generation}
    return [event | {"type": "invoke", "value": [["t-0", 0]]}, event | {"type": "ok"}]


@pytest.mark.parametrize(
    "events, anomaly, stays",
    [
        (joins(0, 5) + joins(1, 1) + commits(1, 1), "zombie-commit", False),
        (joins(0, 1) + commits(0, 1) + joins(1, 1) + commits(1, 1), "split-ownership", False),
        (joins(0, 1) + joins(1, 2) + commits(0, 1), "zombie-commit", True),
        (joins(0, 1) + joins(1, 1) + commits(0, 1), "split-ownership", True),
        # In a third life, the first member's epoch reaches the same number without a rebalance.
        (joins(0, 2) + joins(1, 2) + joins(0, 1) + commits(0, 2), "split-ownership", False),
        # A member that learns late of an old generation does not restart the group.
        (joins(0, 5)[:1] + joins(1, 6) + joins(0, 5)[1:] + commits(0, 5), "zombie-commit", True),
    ],
)
def test_generations_that_restart_excuse_only_a_new_life_of_a_group(events, anomaly, stays, folder):
    assert anomaly in anomalies_of_log(folder, {}, events)
    assert (anomaly in anomalies_of_log(folder, {"generations_restart": True}, events)) == stays


def test_two_records_with_one_sequence_number_are_not_called_the_same_record(folder):
    numbered = {"producer": 1, "epoch": 0, "sequence": 0}
    records = [["t-0", 0, 17, numbered], ["t-0", 1, 99, numbered]]
    poll = {"process": 0, "f": "poll"}
    events = [poll | {"type": "invoke"}, poll | {"type": "ok", "value": records}]
    assert "two different records" in anomalies_of_log(folder, {}, events)["sequence-repeated"]
