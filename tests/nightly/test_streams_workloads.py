"""Runs each workload of Kafka Streams in the simulator, with two processes of which the one that
feeds the input is killed. tests/clients/streams/check tests their oracle."""

import functools
import json
import subprocess
import sys
from pathlib import Path

import pytest

from support.program import faultline

pytestmark = [pytest.mark.nightly, pytest.mark.needs("app", "supervisor", "java", "mvn")]

# With these seeds, a run meets no bug of the library.
SEEDS = {"global-stores": 0, "joins": 5, "punctuators": 1, "windows": 3}
SCENARIO = """
like = "kafka-4"
duration = "25s"
topic = [{{ name = "in", partitions = 3 }}, {{ name = "out", partitions = 3 }}]
program = [{{ command = {command}, suspect = "library", count = 2 }}]
fault = [{{ at = "12s", kind = "kill", node = "app-0" }}]

[cluster.config]
"group.initial.rebalance.delay.ms" = 100
"group.min.session.timeout.ms" = 1
"""


@functools.cache
def command(library="streams"):
    install = [sys.executable, "-B", "-m", "clients.install", library]
    folder = subprocess.check_output(install, cwd=Path(__file__).parents[1], text=True)
    return f"{folder.strip()}/faultline-client-streams"


@pytest.mark.parametrize("workload", SEEDS)
def test_a_workload_stays_right_across_a_kill(workload, tmp_path):
    scenario = tmp_path / "scenario.toml"
    words = [command(), workload, str(SEEDS[workload])]
    scenario.write_text(SCENARIO.format(command=json.dumps(words)))
    faultline("run", scenario, "--no-shrink", "--jobs", 1, status=0)


@pytest.mark.parametrize("library", ["streams", "streams@4.0.0"])
def test_a_release_lists_all_workloads(library):
    assert subprocess.check_output([command(library), "list"], text=True).split() == list(SEEDS)


@pytest.mark.parametrize(
    ("words", "error"),
    [
        ([], "expected `list`, or WORKLOAD SEED"),
        (["window", "1"], "one of [global-stores, joins"),
        (["windows", "-1"], "the seed is '-1'"),
        (["windows", "1"], "KAFKA_BOOTSTRAP_SERVERS is not set"),
    ],
)
def test_the_command_refuses_bad_arguments(words, error, monkeypatch):
    monkeypatch.delenv("KAFKA_BOOTSTRAP_SERVERS", raising=False)
    ran = subprocess.run(
        [command(), *words], check=False, capture_output=True, text=True, timeout=60
    )
    assert ran.returncode == 2
    assert error in ran.stderr
