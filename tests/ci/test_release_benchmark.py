"""Tests what decides whether a bug counts in `./dev bench releases`."""

import json
import subprocess
import sys
import tomllib

import pytest

from bench.releases.evidence import scenario_for_fixed_release, shows
from bench.releases.processor_time import ProcessorTime
from support.program import ROOT, faultline

BUG = {"faulty": "4.3.0", "fixed": "4.3.1", "rule": "lost-commit", "late": "group-coordinat"}
LATE = "broker-0: had its threads 'group-coordinat' late by up to 0.2 s\n"


def report(folder, first, second, rule="lost-commit", findings=()):
    (folder / "report.json").write_text(json.dumps({"findings": [{"text": x} for x in findings]}))
    (folder / "report.txt").write_text(f"verdict   safety violated: {rule}\nnot lost-commit\n")
    events = f"harness: begins episode 1\n{first}harness: begins episode 2\n{second}"
    (folder / "events.txt").write_text(events)
    return folder


def test_only_a_thread_that_was_late_in_the_last_episode_is_evidence(folder):
    assert shows(BUG, report(folder, "", LATE))
    assert not shows(BUG, report(folder, LATE, ""))


def test_the_rule_has_to_be_in_the_verdict(folder):
    assert not shows(BUG, report(folder, "", LATE, rule="duplicate"))


def test_a_finding_that_the_text_only_counts_is_evidence(folder):
    bug = {"line": "no subscriber owns it"}
    assert not shows(bug, report(folder, "", "", findings=["other"]))
    assert shows(bug, report(folder, "", "", findings=["other", "no subscriber owns it"]))


def test_a_flood_counts_only_for_the_ticket_of_its_workload(folder):
    lists = tomllib.loads((ROOT / "tests/bench/releases/bugs.toml").read_text())
    (report(folder, "", "") / "report.txt").write_text(
        "scenario  library-java-transacting\nseed      7\nverdict   request-flood\n"
        "it sent 300 FindCoordinator\n    requests that did no work\n"
    )
    bugs = {name: bug for name, bug in lists["newest"].items() if "lacks" not in bug}
    assert [name for name, bug in bugs.items() if shows(bug, folder)] == ["KAFKA-21775"]


def test_an_empty_snapshot_is_evidence_of_its_own_ticket_only(folder):
    lists = tomllib.loads((ROOT / "tests/bench/releases/bugs.toml").read_text())
    bugs = {name: bug for one in lists.values() for name, bug in one.items() if "lacks" not in bug}
    damage = "0000000003.checkpoint had 0 bytes instead of 1334\n"
    error = "ERROR Encountered fatal fault: Unhandled fault in MetadataLoader#handleSnapshot\n"
    report(folder, damage, error, rule="no-progress")
    assert [name for name, bug in bugs.items() if shows(bug, folder)] == ["KAFKA-15312"]


def test_the_fixed_release_gets_the_thread_that_was_drawn(folder):
    faults = [f'[[fault]]\nkind = "late_thread"\nid = "x"\nturn = {turn}\n' for turn in (1, 2)]
    (folder / "scenario.toml").write_text("# kafka-4.3.0\n" + "".join(faults))
    expected = f'# kafka-4.3.1\n{"".join(faults)}thread = "group-coordinat"\n'
    assert scenario_for_fixed_release(BUG, report(folder, "", LATE)) == expected


def test_results_are_resumed_only_with_the_same_limit(folder):
    (folder / "program").write_text("a build")
    words = ROOT / "tests/bench/releases", "--program=program", "--state=.", "KAFKA-16814"
    bench = {"program": [sys.executable, "-B"]}
    faultline(*words[:-1], "KAFKA-14296", **bench)
    state = json.loads((folder / "state.json").read_text())
    state["3.7.0"] = {"minutes": 20, "runs": [{"profile": "p", "seed": "1", "episodes": "7"}]}
    (folder / "state.json").write_text(json.dumps(state))
    assert "not found in 20 minutes and 7 episodes" in faultline(*words, **bench).stdout
    assert "other --minutes" in faultline(*words, "--minutes=40", status=1, **bench).stderr


def test_the_processor_time_includes_that_of_a_grandchild():
    burn = "import sys, time\nwhile time.process_time() < 0.3: pass\n"
    burn += "print(flush=True)\nsys.stdin.read()"
    command = ["sh", "-c", '"$0" -c "$1"; :', sys.executable, burn]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as shell:
        shell.stdout.readline()
        assert ProcessorTime(shell.pid).minutes() * 60 == pytest.approx(0.4, abs=0.2)


def test_the_hunt_names_a_release_that_it_cannot_take():
    done = subprocess.run([ROOT / "examples/servers/kafka/hunt", "3.7"], capture_output=True)
    assert done.returncode == 2 and b"RELEASE is '3.7'" in done.stderr


def test_a_release_that_cannot_be_fetched_is_no_finding(folder):
    (folder / "mvn").write_text("#!/bin/sh\nexit 1")
    (folder / "mvn").chmod(0o755)
    variables = {"PATH": f"{folder}:/usr/bin:/bin", "KAFKA_VERSION": "3.7.99"}
    command = ROOT / "examples/servers/with", "kafka", "true"
    done = subprocess.run(command, capture_output=True, env=variables)
    assert done.returncode == 2 and b"could not fetch kafka-3.7.99" in done.stderr
