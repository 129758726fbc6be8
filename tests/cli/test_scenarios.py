"""Tests that the scenarios, the known bugs and a short hunt have their expected results."""

import sys
import tomllib

import pytest

from support.program import ANY_STATUS, CORPUS, FAULTLINE, ROOT, SCENARIOS, faultline
from support.tiers import day_number

LARGE = {
    "hundred-brokers": ["--set", "duration=1s", "--set", "checks.require={}"],
    "thousand-members": [],
    "secure-cluster": ["--twice"],
}
# The hunt's profiles and the scenarios of the known bugs have tests of their own.
FILES = [
    file
    for file in sorted(SCENARIOS.rglob("*.toml"))
    if {"hunt", "known-bugs"}.isdisjoint(file.relative_to(SCENARIOS).parts)
    and file.stem not in LARGE
]
FAILING = [file for file in FILES if "expect" in tomllib.loads(file.read_text())]
PASSING = [file for file in FILES if file not in FAILING]
SOME_BUGS = """kip-101 fsync-trap raft-single-server-change late-marker commit-of-old-generation
    tombstone-dropped-early zookeeper-1412 copy-joins-quorum""".split()


def run(*words):
    faultline("run", "--no-shrink", *words)


def fresh_seeds(count):
    """No two nights have a seed in common."""
    first = day_number() * 1000
    return "--seeds", f"{first}..{first + count - 1}"


def test_all_scenarios_are_well_formed():
    assert len(FILES) >= 50
    faultline("run", "--check-only", *FILES)


def test_the_first_scenario_of_each_folder():
    run(*{file.parent: file for file in reversed(PASSING)}.values(), "--seed", 1)


@pytest.mark.ci
def test_each_scenario():
    run(*FAILING, "--seeds", "1..5")
    run(*PASSING, "--seed", 1)


@pytest.mark.ci
def test_the_conformance_scripts():
    """A seed plays about 30 random tests of them, so one seed would miss a test that is stale."""
    run("hunt/rights", "--seeds", "1..20")
    run("hunt/limits", "--seeds", "1..3")


def test_procedures_that_have_once_shown_a_defect():
    run(*sorted(SCENARIOS.glob("procedures/*.toml")), "--seeds", "1..3")


@pytest.mark.ci
@pytest.mark.parametrize("name", ["random", "zookeeper/random"])
def test_100_seeds_of_random_faults(name):
    run(SCENARIOS / f"{name}.toml", "--seeds", "1..100")


@pytest.mark.nightly
def test_fresh_seeds_of_each_scenario():
    run(*FILES, *fresh_seeds(10))


@pytest.mark.nightly
@pytest.mark.parametrize("name", LARGE)
def test_a_fresh_seed_of_a_large_scenario(name):
    run(name, *LARGE[name], *fresh_seeds(1))


@pytest.mark.nightly(every=3)
@pytest.mark.parametrize(
    "name, count, options",
    [("random", 500, ()), ("random", 100, ("--twice",)), ("disk/power-loss", 1000, ())],
)
def test_a_campaign(name, count, options):
    run(SCENARIOS / f"{name}.toml", *fresh_seeds(count), *options)


@pytest.mark.ci
def test_create_while_down_catches_a_broker_without_a_minimum():
    """That scenario proves something only if its topics do begin below their minimum."""
    words = "create-while-down --bug kafka-0.8 --set admin[0].every=5ms --no-shrink --verbose"
    reports = (
        faultline("run", *words.split(), "--seed", seed, status=ANY_STATUS).stdout
        for seed in range(1, 21)
    )
    assert any("in partition epoch 0," in " ".join(report.split()) for report in reports)


@pytest.mark.parametrize(
    "names", [pytest.param(SOME_BUGS, id="some"), pytest.param([], id="all", marks=pytest.mark.ci)]
)
def test_known_bugs_are_found_without_a_failed_assertion(names):
    only = [word for name in names for word in ("--only", name)]
    assert "ENSURE" not in faultline("known-bugs", "--clean", 1 if names else 3, *only).text


@pytest.mark.parametrize("runs", [12, pytest.param(60, marks=pytest.mark.ci)])
def test_the_simulated_operator_finds_nothing(runs, folder):
    words = "hunt --focus operations --seed 1 --no-reports --strategy swarm --runs".split()
    faultline(*words, runs)


def test_the_corpus_of_histories_has_its_verdicts():
    faultline("check", CORPUS)


@pytest.mark.ci
def test_the_profile_of_kafka_agrees_with_recorded_runs_of_apache_kafka():
    bench = sys.executable, "-B", "-m", "bench.fidelity"
    faultline("--program", FAULTLINE, "--recorded", program=bench, cwd=ROOT / "tests")


def test_a_send_that_outlives_its_producer_id_may_land_after_later_ones(folder):
    """In one seed of eight the epochs begin at their limit, so a timeout discards the id."""
    (folder / "s.toml").write_text("""
duration = "3s"
buggify = true
topic = [{ name = "orders", partitions = 1 }]
producer = [{ name = "w", every = "50ms", keys = 1, request_timeout = "300ms", delivery_timeout = "300ms" }]
fault = [{ at = "500ms", kind = "hold_request", request = "Produce", node = "w-0", for = "1500ms" }]
""")
    run("s.toml", "--seeds", "1..150")


def test_a_batch_that_expires_in_its_queue_names_the_error_of_those_before_it(folder):
    (folder / "s.toml").write_text("""
duration = "3s"
topic = [{ name = "orders", partitions = 1 }]
producer = [{ name = "w", every = "10ms", in_flight = 50, request_timeout = "300ms", delivery_timeout = "1s" }]
fault = [{ at = "500ms", kind = "disk_full", node = "broker-0", for = "2s" }]
""")
    run("s.toml", "--history=history.jsonl")
    history = (folder / "history.jsonl").read_text()
    assert "has passed; the last error was KAFKA_STORAGE_ERROR" in history
