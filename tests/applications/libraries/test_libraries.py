"""Tests suspect = "library" and `hunt --library` with a fake library that has planted mistakes."""

import json
import os
import pathlib
import re
import shlex
import sys
import tomllib

import pytest

from applications.programs.test_broker_programs import cluster
from support.program import faultline

pytestmark = [pytest.mark.ci, pytest.mark.needs("app", "supervisor")]

FAKE = [sys.executable, "-S", "-B", str(pathlib.Path(__file__).with_name("fake_library.py"))]
LIVENESS = 3  # The exit status.
RESET = '{ at = "2s", kind = "reset", node = "app" }'
HELD = (
    '{ at = "2s", kind = "hold_response", request = "FindCoordinator", node = "app", for = "5s" }'
)
LINGER = 'parameters = { rule = "call-overdue", variant = "linger" }'
ERRORS = (
    '{ at = "2s", kind = "lasting_error", when = "before FindCoordinator", node = "actor", '
    'error = "retriable", for = "2s" }'
)


@pytest.fixture(autouse=True)
def in_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def scenario(*faults, workload="administering", keys=""):
    pathlib.Path("s.toml").write_text(f"""
like = "kafka-4"
duration = "8s"
liveness.bound = "10s"
topic = [{{ name = "in" }}]
fault = [{", ".join(faults)}]

[[program]]
command = {json.dumps([*FAKE, workload, "{{seed}}"])}
suspect = "library"
{keys}
""")
    return "s.toml"


def run(status, file, *options, mistakes=""):
    ran = faultline(
        *("run", file, "--no-shrink", "--jobs", 1, *options),
        status=status,
        variables={"FAKE_MISTAKES": mistakes},
    )
    return " ".join(ran.text.split())


@pytest.mark.parametrize(
    ("mistake", "fault", "rule", "words"),
    [
        ("waits", HELD, "call-overdue", r"find, which began at 2\.\d+ s with a timeout of 2 s"),
        ("leaks", RESET, "undeclared-error", "with KeyError .* It declares only TimeoutError"),
        ("repeats", RESET, "callback-order", "ended again at"),
        ("gives-up", RESET, "no-recovery", "made no progress for 13.* 13 s are allowed"),
        ("floods", ERRORS, "request-flood", r"sent \d+ FindCoordinator requests"),
        ("miscounts", RESET, "broken-promise", '"the count is exact"'),
        ("exits", RESET, "broken-promise", "ended by itself .*panic: no connection"),
    ],
)
def test_a_planted_mistake_breaks_its_rule_and_no_other(mistake, fault, rule, words):
    status = LIVENESS if rule in ("call-overdue", "no-recovery", "request-flood") else 1
    text = run(status, scenario(fault, keys="parameters.seed = 7"), mistakes=mistake)
    assert f"violated: {rule} in 1 of 1 seed" in text
    assert re.search(f"fake 1.0, client c1 on app-0: .*{words}.* settings: seed=7", text)
    assert f"found 1 {rule} counted" in text


@pytest.mark.parametrize("fault", [HELD, RESET, ERRORS])
def test_the_same_faults_show_nothing_without_a_mistake(fault):
    run(0, scenario(fault))


def test_a_busy_client_is_no_flood():
    run(0, scenario(workload="busy"), "--set", "duration=2s")


@pytest.mark.parametrize(
    "stall", ['kind = "pause", for = "3s"', 'kind = "clock_freeze", for = "3s"']
)
def test_a_stall_of_the_program_excuses_only_its_own_length(stall):
    def with_hold(length):
        held = HELD.replace('"5s"', f'"{length}"')
        return scenario(held, f'{{ at = "2500ms", node = "app", {stall} }}')

    run(0, with_hold("9s"), "--set", "duration=12s")
    text = run(LIVENESS, with_hold("9s"), "--set", "duration=12s", mistakes="waits")
    assert re.search("call-overdue: .* Faults of its process explain 3 s", text)


def test_a_kill_ends_the_excuse_of_a_pause():
    pause = '{ at = "500ms", kind = "pause", node = "app", for = "1s" }'
    kill = '{ at = "1s", kind = "kill", node = "app", restart_after = "100ms" }'
    file = scenario(pause, kill, HELD.replace('"2s"', '"2500ms"'))
    assert "violated: call-overdue" in run(LIVENESS, file, mistakes="waits")


def test_progress_after_the_deadline_is_no_recovery_although_the_run_goes_on():
    file = scenario(RESET, keys=LINGER)
    text = run(LIVENESS, file, mistakes="dozes lingers")
    assert "1 no-recovery" in text


@pytest.mark.parametrize(("keys", "waits"), [("", False), (LINGER, True)])
def test_a_broken_run_ends_at_the_healing_unless_it_names_another_finding(keys, waits):
    text = run(1, scenario(RESET, keys=keys), mistakes="leaks lingers")
    assert "undeclared-error" in text
    assert ("call-overdue" in text) == waits


@pytest.mark.parametrize(
    ("error", "status"), [("REBALANCE_IN_PROGRESS", 0), ("NOT_COORDINATOR", LIVENESS)]
)
def test_a_new_join_needs_no_back_off(error, status):
    fault = ERRORS.replace("FindCoordinator", "SyncGroup").replace("retriable", error)
    text = run(status, scenario(fault, workload="syncing"), mistakes="floods")
    assert ("violated: request-flood" in text) == (status == LIVENESS)


def test_successful_requests_without_probes_are_no_flood():
    run(0, scenario(workload="listing"), "--set", "duration=2s")


def test_a_library_does_not_create_a_topic_that_an_admin_makes_again():
    admin = 'admin=[{ name = "a", every = "1s", actions = ["recreate_topic"] }]'
    late = (
        '{ at = "0s", kind = "hold_request", request = "CreateTopics", node = "a-0", for = "2s" }'
    )
    settings = admin, "topic[0].partitions=3", "duration=2s"
    run(0, scenario(late, workload="naming"), *(f"--set={one}" for one in settings))


def test_no_seed_calls_a_sound_batch_corrupt():
    faults = [ERRORS.replace("FindCoordinator", "Produce")] * 60
    run(1, scenario(RESET, *faults), "--out", "out", mistakes="leaks")
    (sampled,) = pathlib.Path("out").glob("*/scenario.toml")
    errors = {fault.get("error") for fault in tomllib.loads(sampled.read_text())["fault"]}
    assert "NOT_ENOUGH_REPLICAS" in errors and "CORRUPT_MESSAGE" not in errors


def test_each_seed_gives_the_workload_another_seed_and_replays():
    def seed_in(seed):
        text = run(1, scenario(RESET), "--seed", seed, mistakes="leaks")
        return re.search(r"settings: seed=(\d+)", text)[1]

    assert seed_in(1) == seed_in(1) != seed_in(2)


def test_a_run_without_a_readable_history_or_a_success_is_not_valid():
    assert 'expected an integer in "id"' in run(6, scenario(), mistakes="garbles")
    text = run(1, scenario(workload="unknown"))
    assert re.search("no call of the library succeeded.*there is no workload unknown", text)


def test_the_keys_of_an_application_are_refused():
    assert "prints its own history" in run(2, scenario(keys='reads = ["in"]'))
    assert "expected a number" in run(2, scenario(keys='parameters.seed = "x"'))
    assert "a rule for libraries" in run(2, scenario(keys='parameters.rule = "lost-write"'))


# --- the hunt ---


def hunt(status, *options, mistakes=""):
    command = pathlib.Path("faultline-client-java")
    command.write_text(f'#!/bin/sh\nexec {shlex.join(FAKE)} "$@"\n')
    command.chmod(0o755)
    pathlib.Path("real.toml").write_text(cluster())
    return faultline(
        *("hunt", "--jobs", 1, *options),
        status=status,
        variables={"FAKE_MISTAKES": mistakes, "PATH": f"{os.getcwd()}:{os.environ['PATH']}"},
    )


def test_a_hunt_takes_the_workloads_that_the_library_lists():
    tally = hunt(0, "--library", "java", "--runs", 4, "--json").json
    assert tally["passed"] > 0
    text = hunt(1, "--library", "java", "--first", "--no-reports", mistakes="leaks").text
    assert "in library-java-administering" in text
    assert "Not tried on real brokers, because --repeat-on is not given" in text


def test_a_hunt_does_not_pass_if_one_workload_cannot_run():
    text = hunt(1, "--library", "java", "--runs", 4, mistakes="boasts").text
    assert "library-java-producing: no run proved anything" in text


def test_a_hunt_does_not_pass_if_one_workload_had_no_run():
    text = hunt(1, "--library", "java", "--runs", 1, mistakes="boasts produces").text
    assert "library-java-administering: no run proved anything" in text


@pytest.mark.parametrize(
    ("library", "focus", "words"),
    [
        ("nonsense", "groups", "no profile has this library"),
        ("java", "groups", "groups does not test this library"),
        ("franz-go", "library-java-administering", "does not test this library"),
    ],
)
def test_a_hunt_refuses_a_focus_that_misses_its_library(library, focus, words):
    assert words in hunt(2, "--library", library, "--focus", focus, "--runs", 1).text


def test_a_hunt_refuses_a_library_that_it_cannot_run():
    assert "no profile has this library" in hunt(2, "--library", "java@4.2.0").text
    missing = faultline("hunt", "--library", "java", status=2, variables={"PATH": ""})
    assert "`./dev hunt --library java` installs it" in missing.text
    assert "missing.toml" in hunt(2, "--library", "java", "--repeat-on", "missing.toml").text


def test_each_rule_that_one_run_breaks_is_a_finding_of_its_own():
    file = scenario(RESET, ERRORS)
    options = "--focus", file, "--runs", 1, "--no-reports", "--json"
    causes = hunt(1, *options, mistakes="leaks floods").json["causes"]
    assert [cause["symptoms"] for cause in causes] == [
        ["undeclared-error: find fails with KeyError"],
        ["request-flood: FindCoordinator"],
    ]


def test_a_profile_that_finds_much_in_little_time_goes_on_before_the_next():
    pathlib.Path(scenario(HELD)).rename("next.toml")
    options = "--focus", scenario(RESET, ERRORS), "--focus", "next.toml", "--runs", 2
    causes = hunt(1, *options, "--no-reports", "--json", mistakes="leaks floods").json["causes"]
    assert [sum(cause["failures"].values()) for cause in causes] == [2, 2]


def test_each_variant_of_a_rule_gets_its_own_report_which_the_next_hunt_replays():
    options = "--focus", scenario(RESET), "--runs", 1, "--json"
    causes = hunt(1, *options, mistakes="boasts-early miscounts").json["causes"]
    assert [cause["variant"] for cause in causes] == ['it is "modest"', "the count is exact"]
    first, second = (pathlib.Path("hunt", cause["folder"], "scenario.toml") for cause in causes)
    assert "reset" not in first.read_text()
    assert "reset" in second.read_text()

    # The second report still breaks the rule, but only in the first way.
    kept = hunt(1, *options, mistakes="boasts-early").json["causes"]
    assert [cause["folder"] for cause in kept] == [causes[0]["folder"]]


def test_no_recovery_is_named_after_the_workload():
    options = "--focus", scenario(RESET), "--runs", 1, "--no-reports", "--json"
    (cause,) = hunt(1, *options, mistakes="gives-up").json["causes"]
    assert cause["symptoms"] == ["no-recovery: administering"]


def test_real_runs_that_miss_the_fault_do_not_blame_our_broker():
    lost = '{ at = "2s", kind = "lost_response", when = "after SyncGroup", node = "actor" }'
    options = "--focus", scenario(lost), "--first", "--shrink-runs", 0, "--repeat-on", "real.toml"
    (cause,) = hunt(1, *options, "--json", mistakes="leaks syncs-with-simulator").json["causes"]
    assert cause["repetition"]["outcome"] == "not-tried"
    assert "one of its faults had no effect" in cause["repetition"]["sentence"]


@pytest.mark.parametrize(
    ("mistake", "outcome", "words"),
    [
        ("leaks", "repeated", "so the library is the suspect."),
        ("blames-simulator", "only-simulated", "broker is the suspect"),
    ],
)
def test_a_finding_is_repeated_on_the_real_cluster_before_the_library_is_blamed(
    mistake, outcome, words
):
    options = "--focus", scenario(RESET), "--first", "--shrink-runs", 3
    assert words in hunt(1, *options, "--repeat-on", "real.toml", mistakes=mistake).text
    (cause,) = json.loads(pathlib.Path("hunt/hunt.json").read_text())["causes"]
    assert cause["repetition"]["outcome"] == outcome
    assert words in pathlib.Path("hunt", cause["folder"], "report.html").read_text()
    again = pathlib.Path("hunt", cause["folder"], "on-cluster.toml")
    seed = again.read_text().split()[2]
    run(int(outcome == "repeated"), again, "--seed", seed, "--allow-commands", mistakes=mistake)


def test_a_hunt_on_a_real_cluster_also_names_the_variant_in_its_scenario():
    options = "--focus", scenario(RESET), "--first", "--shrink-runs", 0, "--cluster", "real.toml"
    (cause,) = hunt(1, *options, "--json", mistakes="leaks").json["causes"]
    saved = tomllib.loads(pathlib.Path("hunt", cause["folder"], "scenario.toml").read_text())
    (program,) = (one for one in saved["program"] if one.get("suspect") == "library")
    assert [program["parameters"][key] for key in ("rule", "variant")] == [
        cause["rule"],
        cause["variant"],
    ]


@pytest.mark.parametrize("option", ["--cluster", "--repeat-on"])
def test_a_repetition_names_the_errors_that_no_real_broker_has_sent(option):
    options = "--focus", scenario(ERRORS), "--first", "--shrink-runs", 0, option, "real.toml"
    (cause,) = hunt(1, *options, "--json", mistakes="floods").json["causes"]
    assert "has forged there too (COORDINATOR_NOT_AVAILABLE)" in cause["repetition"]["sentence"]
