"""`./dev bench breadth` has a row for each command, notices a command that has not done its job,
and compares growth with that job."""

import json
import os
import subprocess
import sys

import pytest

from bench.breadth.growth import Line, worst_first
from bench.breadth.meter import Cost, OverLimit
from bench.breadth.rows import Row, Scene, nothing
from bench.breadth.runner import Runner
from bench.breadth.scenes import SCENES
from bench.breadth.stage import SharedClusters
from support.program import FAULTLINE, ROOT, TIMEOUT, faultline

ROWS = [row for scene in SCENES for row in scene.rows]


def commands_below(command, path=()):
    # Only a command that works alone has options beyond --help.
    if path and (not command["subcommands"] or len(command["options"]) > 1):
        yield path
    for one in command["subcommands"]:
        yield from commands_below(one, (*path, one["name"]))


def test_each_command_of_the_program_has_a_row():
    commands = set(commands_below(faultline("reference", "tables").json["commands"]))
    assert commands >= {("hunt",), ("hunt", "merge"), ("znode", "delete")}
    assert commands - {row.command for row in ROWS} == set()


def test_rows_have_distinct_names_and_name_only_sizes_of_their_scene():
    assert len({row.name for row in ROWS}) == len(ROWS)
    for scene in SCENES:
        for row in scene.rows:
            assert set(row.linear.split()) <= set(scene.sizes), row.name


def test_growth_beyond_the_start_up_is_compared_with_the_job():
    def line(size, grown, usual=Cost(0.15, 30)):  # noqa: B008
        return Line(Row("any", "", "", linear="topics"), size, 1, usual, grown, Cost(0.05, 20))

    linear, quadratic = line("topics", Cost(1.05, 120)), line("topics", Cost(10.05, 30))
    assert (linear.verdict, linear.growth("seconds")) == ("ok", pytest.approx(10))
    assert quadratic.verdict == "TOO STEEP"
    for grown in Cost(1.05, 30), Cost(0.15, 120), Cost(0.15, 30, server_seconds=0.1):
        assert line("groups", grown).verdict == "TOO STEEP"
    assert line("groups", Cost(0.06, 22), usual=Cost(0.051, 20)).verdict == "ok"
    endless = line("topics", OverLimit())
    assert endless.verdict == "NO END"
    assert worst_first([linear, endless, quadratic]) == [endless, quadratic, linear]


@pytest.mark.ci
@pytest.mark.needs("time")
def test_a_row_fails_without_its_status_or_its_evidence(tmp_path):
    rows = [
        Row("help, right", "topic", "Usage", times="usages"),
        Row("help, status", "topic", "Usage", status=1),
        Row("help, text", "topic", "no such text"),
        Row("help, count", "topic", "topic", times="usages"),
        Row("help, file", "topic", "Usage", writes="*.html"),
    ]
    runner = Runner(SharedClusters(FAULTLINE, tmp_path), tmp_path, 1, 60, {})
    lines = runner.lines_of(Scene({"usages": 1}, nothing, rows), rows, scale=1, grows=False)
    assert [line.verdict for line in lines] == ["ok"] + ["FAILED"] * 4


def bench(module, *words):
    ran = subprocess.run(
        [sys.executable, "-B", "-m", module, "--program", FAULTLINE, "--json", *words],
        env=os.environ | {"PYTHONPATH": f"{ROOT}/tests:{ROOT}/tests/interop"},
        capture_output=True,
        text=True,
        timeout=TIMEOUT,
        check=False,
    )
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return json.loads(ran.stdout)


@pytest.mark.ci
@pytest.mark.needs("time", "kcat")
def test_some_rows_run_at_a_tiny_scale():
    names = "acl remove", "znode delete", "check, log", "zookeeper import", "topic list"
    rows = bench("bench.breadth", "--scale=0.01", "--seed=7", "--peers=kcat", "--only", *names)
    rows = {(row["row"], row["size"]): row for row in rows["rows"]}
    assert {name for name, _ in rows} == set(names)
    assert all(row["usual"]["megabytes"] > 0 and row["grown"] for row in rows.values())
    assert rows["znode delete", "znodes"]["grown"]["server_seconds"] > 0
    assert "kcat" in rows["topic list", "topics"]["peer_seconds"]
