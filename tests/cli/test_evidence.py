"""Tests that the history and the logs of a failure that cannot be replayed are always kept."""

import json
import pathlib
import subprocess
import tomllib
from concurrent.futures import ThreadPoolExecutor

import pytest

from support.program import FAULTLINE, faultline

pytestmark = [pytest.mark.ci]

PASSES = """
duration = "1s"
cluster.brokers = 1
topic = [{ name = "orders" }]
producer = [{ name = "writer" }]
"""
FAILS = PASSES + 'property = [{ command = "echo violated" }]'
# Without idempotence it writes its records twice after a lost response.
IN_REAL_TIME = """
duration = "3s"
topic = [{ name = "out" }]
fault = [{ at = "0s", kind = "lost_response", node = "actor", when = "after Produce" }]
[[program]]
command = ["sh", "-c", "echo some words; seq 3 | kcat -P -b $KAFKA_BOOTSTRAP_SERVERS -t out -p 0"]
writes = ["out"]
guarantee = "exactly-once"
real_time = true
settle = "1s"
"""


def contents(folder):
    return {path: path.read_bytes() for path in pathlib.Path(folder).glob("[a-z]*.*")}


@pytest.fixture
def verify(folder):
    address = faultline("cluster", "up", "--brokers=1", "--dir=c").stdout.strip()
    yield (
        "verify",
        "-b",
        address,
        "--json",
        "--margin=100ms",
        "--allow-unseen-fault",
        "--fault-command",
    )
    faultline("cluster", "down", "--dir=c")


def test_a_drill_replaces_only_one_that_has_passed(verify):
    assert faultline(*verify, "true").json["report"] == "verify-report/report.html"
    failed = faultline(*verify, "echo evidence; false", status=6)
    assert failed.json["report"] == "verify-report/report.html"
    evidence = contents("verify-report")
    assert len(evidence) == 3

    for _ in range(2):
        report = faultline(*verify, "true").json["report"]
        assert contents("verify-report") == evidence
        assert report == "verify-report/drill-2/report.html"


def test_a_drill_that_runs_or_was_killed_keeps_its_folder(verify):
    # The fault command lasts as long as its drill.
    fault = "echo first; while kill -0 $PPID 2>/dev/null; do sleep 0.1; done"
    with subprocess.Popen([FAULTLINE, *verify, fault], stderr=subprocess.PIPE, text=True) as first:
        try:
            assert any("the fault command starts" in line for line in first.stderr)
            faultline(*verify, "echo second; false", status=6)
        finally:
            first.kill()
    faultline(*verify, "echo third")
    logs = {log.read_text() for log in pathlib.Path("verify-report").rglob("fault.log")}
    assert logs == {"first\n", "second\n", "third\n"}


def test_a_real_failure_is_kept_without_out_and_by_later_runs(folder):
    def run(*words, status=1):
        return faultline("run", "s.toml", "--real", "--json", *words, status=status).json

    (folder / "s.toml").write_text(PASSES)
    run(status=0)
    assert not (folder / "run-report").exists()

    (folder / "s.toml").write_text(FAILS)
    first = "run-report/s-real-seed-1"
    assert run()["failure"]["report"] == f"{first}/report.html"
    evidence = contents(first) | contents(f"{first}/logs")
    assert {"history.jsonl", "broker-0.log"} <= {path.name for path in evidence}

    with ThreadPoolExecutor() as pool:
        reports = {it["failure"]["report"] for it in pool.map(run, ["--out=run-report"] * 2)}
    assert reports == {f"{first}-run-{number}/report.html" for number in (2, 3)}
    (folder / "s.toml").write_text(PASSES)
    for _ in range(2):
        assert run("--out=run-report", status=0)["report"] == f"{first}-run-4/report.html"
    assert contents(first) | contents(f"{first}/logs") == evidence


def test_each_of_several_real_scenarios_names_its_report(folder):
    for name in "a.toml", "b.toml":
        (folder / name).write_text(FAILS)
    text = faultline("run", "a.toml", "b.toml", "--real", status=1).stdout
    assert "run-report/a-real-seed-1/report.html" in text
    assert "run-report/b-real-seed-1/report.html" in text


@pytest.mark.port_9092
@pytest.mark.needs("app", "kcat")
def test_a_failure_in_real_time_is_kept(folder):
    (folder / "s.toml").write_text(IN_REAL_TIME)
    for name in "s-seed-1", "s-seed-1-run-2":
        report = faultline("run", "s.toml", "--json", status=1).json["failure"]["report"]
        assert report == f"run-report/{name}/report.html"
        assert "some words" in (folder / "run-report" / name / "logs/app-0.log").read_text()
    assert "does not replay" in faultline("run", "s.toml", "--twice", status=2).stderr

    page = (folder / report).read_text()
    assert "never runs this scenario from a report" in page and "simulated time," not in page
    summary = json.loads((folder / report).with_suffix(".json").read_text())
    (folder / "own.toml").write_text(summary["scenario"])
    faultline(*summary["command"].split()[1:], status=1)


@pytest.mark.port_9092
@pytest.mark.needs("app", "kcat")
def test_app_keeps_the_logs_of_a_failure_in_real_time(folder):
    test = "--writes=out", "--guarantee=exactly-once", "--faults=lost-response", "--settle=1s"
    script = tomllib.loads(IN_REAL_TIME)["program"][0]["command"]
    said = faultline("app", "--real-time", *test, "--", *script, status=1).stderr
    assert "are in run-report/app-real-time" in said
    assert "some words" in (folder / "run-report/app-real-time/logs/app-0.log").read_text()
