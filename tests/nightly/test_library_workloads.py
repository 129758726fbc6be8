"""Runs each library workload of librdkafka and franz-go once without faults. A finding there is a
mistake of the workload, or a bug that would hide all others."""

import functools
import json
import subprocess
import sys
from pathlib import Path

import pytest

from support.program import faultline

pytestmark = [pytest.mark.nightly, pytest.mark.needs("app", "supervisor", "go")]

LIBRARIES = "librdkafka", "franz-go"
WORKLOADS = [
    "administering",
    "classic-group",
    "consumer-group",
    "producing",
    "sharing",
    "transacting",
]


@functools.cache
def command(library):
    install = [sys.executable, "-B", "-m", "clients.install", library]
    folder = subprocess.check_output(install, cwd=Path(__file__).parents[1], text=True)
    return f"{folder.strip()}/faultline-client-{library}"


@pytest.mark.parametrize("library", LIBRARIES)
def test_the_program_lists_its_workloads(library):
    listed = subprocess.check_output([command(library), "list"], text=True)
    assert sorted(listed.split()) == WORKLOADS


@pytest.mark.parametrize("workload", WORKLOADS)
@pytest.mark.parametrize("library", LIBRARIES)
def test_a_workload_is_valid_without_faults(library, workload, tmp_path):
    scenario = tmp_path / "scenario.toml"
    scenario.write_text(f"""
like = "kafka-4"
duration = "8s"
topic = [{{ name = "in", partitions = 3 }}, {{ name = "out", partitions = 3 }}]

[[program]]
command = {json.dumps([command(library), workload, "1"])}
suspect = "library"
""")
    faultline("run", scenario, "--no-shrink", "--jobs", 1, status=0)
