"""The exit status of `faultline run` says what happened, and a finding ends with the command that
repeats it."""

import json
import os
import pathlib
import shlex
import signal
import subprocess
import time

import pytest

from support.program import ANY_STATUS, FAULTLINE, SCENARIOS, faultline

FAULT_FREE = """
duration = "2s"
[[topic]]
name = "t"
[[producer]]
name = "writer"
"""


def run(*words):
    return faultline("run", "--no-shrink", *words, status=ANY_STATUS)


def expect(what, ran, status):
    assert ran.returncode == status, f"{what}\n{ran.stdout}\n{ran.stderr}"


def kill_worker_of(process, but=None):
    """Kills the process that works on the seed as soon as it has used some of the processor: it is
    in the middle of it then. Returns: its id."""
    children = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children")
    while True:
        assert process.poll() is None, "it ended on its own"
        for child in children.read_text().split():
            try:
                ticks = pathlib.Path(f"/proc/{child}/stat").read_text().rsplit(")", 1)[1].split()
            except FileNotFoundError, ProcessLookupError:
                continue  # the one that was killed before has been buried meanwhile
            if int(ticks[11]) >= 10 and int(child) != but:
                os.kill(int(child), signal.SIGKILL)
                return int(child)
        time.sleep(0.01)


def file(text):
    path = pathlib.Path("scenario.toml").resolve()
    path.write_text(text)
    return path


def test_a_valid_run_gives_0_and_bad_usage_gives_2(folder):
    expect("valid", run(file(FAULT_FREE), "--seeds", "1..3"), 0)
    expect("valid, twice", run(file(FAULT_FREE), "--twice"), 0)
    expect("a file that is right", run(file(FAULT_FREE), "--check-only"), 0)

    wrong = run(file(FAULT_FREE + "kount = 2\n"))
    expect("an unknown key", wrong, 2)
    assert (
        "scenario.toml:7:1: producer[0]: unknown key 'kount'; did you mean 'count'?" in wrong.stderr
    ), wrong.stderr
    expect("no such file", run(folder / "none.toml"), 2)
    expect("seeds that are no range", run(file(FAULT_FREE), "--seeds", "5..1"), 2)
    expect("an unknown option", run(file(FAULT_FREE), "--bogus"), 2)
    expect(
        "a folder for artifacts that cannot be made",
        run(file(FAULT_FREE), "--out", folder / "scenario.toml" / "out"),
        2,
    )


def test_a_mistyped_command_is_corrected(folder):
    for words, message in (
        (["rnu"], "faultline: there is no subcommand 'rnu'; did you mean 'run'?"),
        (["topic", "lsit"], "faultline topic: there is no subcommand 'lsit'; did you mean 'list'?"),
        (["zebra"], "faultline: there is no subcommand 'zebra'\n"),
        (["quorum"], "A subcommand is required"),
        (["run"], "SCENARIO is required"),
    ):
        mistyped = faultline(*words, status=ANY_STATUS)
        expect(" ".join(words), mistyped, 2)
        assert message in mistyped.stderr, mistyped.stderr
    nowhere = faultline("known-bugs", "--folder", folder / "nowhere", status=ANY_STATUS)
    expect("a folder of known bugs that is not there", nowhere, 2)
    assert "--folder" in nowhere.stderr, nowhere.stderr


def test_known_bugs_are_listed_and_must_be_found(folder):
    expect("a known bug", run(file(FAULT_FREE), "--bug", "kip-101"), 0)
    mistyped = run(file(FAULT_FREE), "--bug", "fsync-tarp")
    expect("a known bug that is not there", mistyped, 2)
    assert "there is no known bug 'fsync-tarp'; did you mean 'fsync-trap'?" in mistyped.stderr, (
        mistyped.stderr
    )
    listed = faultline("known-bugs", "--list", "--json", status=ANY_STATUS)
    expect("the list of known bugs", listed, 0)
    assert {one["bug"] for one in json.loads(listed.stdout)} == {
        one.stem for one in SCENARIOS.glob("**/known-bugs/*.toml")
    }
    without_finding = folder / "known-bugs"
    without_finding.mkdir()
    (without_finding / "fault_free.toml").write_text('bug = ["kip-101"]\n' + FAULT_FREE)
    visit = faultline("known-bugs", "--folder", without_finding, status=ANY_STATUS)
    expect("a known bug whose scenario expects nothing", visit, 2)
    (without_finding / "fault_free.toml").write_text(
        'bug = ["kip-101"]\n' + FAULT_FREE + '[expect]\nfinding = "lost-write"\n'
    )
    visit = faultline(
        "known-bugs",
        "--folder",
        without_finding,
        "--seeds",
        "3",
        "--clean",
        "1",
        "--json",
        status=ANY_STATUS,
    )
    expect("a known bug that no seed finds", visit, 1)
    assert json.loads(visit.stdout)[0]["found"] is False, visit.stdout


def test_each_kind_of_failure_has_its_status(folder):
    expect(
        "an expected finding that is not there",
        run(file(FAULT_FREE + '[expect]\nfinding = "lost-write"\n')),
        1,
    )
    stuck = FAULT_FREE + '[cluster.config]\n"max.connections" = 1\n[liveness]\nbound = "1s"\n'
    expect("no progress", run(file(stuck)), 3)

    idle = run(file(FAULT_FREE + "[checks.require]\nmin_acknowledged = 1000000\n"))
    expect("a run that did too little", idle, 1)
    assert "tested nothing" in idle.stdout and "safety" not in idle.stdout, idle.stdout

    expect("the first command of the README", run("unclean-election"), 0)


@pytest.mark.ci
def test_the_timeline_shows_a_finding_that_no_client_saw(folder):
    inside = folder / "inside"
    expect(
        "a finding that no client saw",
        run(SCENARIOS / "known-bugs/kafka-7786.toml", "--seeds", "1..8", "--out", inside),
        0,
    )
    timeline = next(inside.glob("*/timeline.txt")).read_text()
    for part in (
        "no-progress:\n",
        "! partition of ",
        "the workload is over",
        "broker-0 is fenced",
        " in leader epoch 1, ISR: ",
        "> no-progress: ",
    ):
        assert part in timeline, f"no {part!r} in\n{timeline}"


@pytest.mark.ci
def test_the_last_line_and_the_artifact_repeat_the_failure(folder):
    found = run(
        SCENARIOS / "disk/page-cache.toml",
        "--set",
        "expect={}",
        "--seeds",
        "1..4",
        "--out",
        folder / "out",
    )
    expect("lost writes that the scenario does not expect", found, 1)
    command = shlex.split(found.stdout.splitlines()[-1])
    again = subprocess.run(command, capture_output=True, text=True)
    expect("the command of the last line", again, 1)
    (artifact,) = (folder / "out").glob("*-seed-*")
    assert {path.name for path in artifact.iterdir()} == {
        "scenario.toml",
        "report.txt",
        "history.jsonl",
        "events.txt",
        "timeline.txt",
        "finding.dot",
        "report.html",
        "report.json",
        "trace.txt",
        ".faultline-files",
    }
    seed = artifact.name.rsplit("-", 1)[1]
    expect(
        "the artifact, which fails as its run did",
        run(artifact / "scenario.toml", "--seed", seed),
        1,
    )

    reports = [
        json.loads(run(artifact / "scenario.toml", "--seed", seed, "--json").stdout)
        for _ in range(2)
    ]
    hashes = {report["seeds"][0]["hash"] for report in reports}
    assert len(hashes) == 1, hashes


def test_a_crashed_worker_gives_5_and_leaves_its_run(folder):
    # Hours of simulated time, so that there is no end that could come first.
    endless = file(FAULT_FREE.replace("2s", "10h"))
    crashing = subprocess.Popen(
        [FAULTLINE, "run", endless, "--seed", "7", "--out", folder / "dead"],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        # and the one that repeats it for the artifact
        kill_worker_of(crashing, but=kill_worker_of(crashing))
        crashing.stdout_text, crashing.stderr_text = crashing.communicate(timeout=60)
    finally:
        crashing.kill()
    assert crashing.returncode == 5, (
        f"a crashed worker: status {crashing.returncode}\n{crashing.stdout_text}\n"
        f"{crashing.stderr_text}"
    )
    assert "killed by signal 9" in crashing.stdout_text, crashing.stdout_text
    assert "crashed" in crashing.stdout_text, crashing.stdout_text
    assert crashing.stdout_text.splitlines()[-1].endswith("--seed 7"), crashing.stdout_text
    (dead,) = (folder / "dead").iterdir()
    assert "broker-0: starts" in (dead / "events.txt").read_text()
    assert "> its process was killed by signal 9" in (dead / "timeline.txt").read_text()
    expect("the artifact of a crashed worker", run(dead / "scenario.toml", "--check-only"), 0)
