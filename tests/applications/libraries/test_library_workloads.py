"""Runs the workloads of librdkafka and franz-go where the library is known to be right. A finding
there is a false alarm, or a bug that would hide all others."""

import functools
import json
import subprocess
import sys
from pathlib import Path

import pytest

from support.program import faultline

pytestmark = pytest.mark.needs("app", "supervisor", "go")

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
    folder = subprocess.check_output(install, cwd=Path(__file__).parents[2], text=True)
    return f"{folder.strip()}/faultline-client-{library}"


def assert_valid(folder, library, workload, tables=""):
    scenario = folder / "scenario.toml"
    scenario.write_text(f"""
like = "kafka-4"
duration = "8s"
topic = [{{ name = "in", partitions = 3 }}, {{ name = "out", partitions = 3 }}]
{tables}
[[program]]
command = {json.dumps([command(library), workload, "1"])}
suspect = "library"
""")
    faultline("run", scenario, "--no-shrink", "--jobs", 1, status=0)


@pytest.mark.nightly
@pytest.mark.parametrize("library", LIBRARIES)
def test_the_program_lists_its_workloads(library):
    listed = subprocess.check_output([command(library), "list"], text=True)
    assert sorted(listed.split()) == WORKLOADS


@pytest.mark.nightly
@pytest.mark.parametrize("workload", WORKLOADS)
@pytest.mark.parametrize("library", LIBRARIES)
def test_a_workload_is_valid_without_faults(library, workload, tmp_path):
    assert_valid(tmp_path, library, workload)


@pytest.mark.ci
def test_a_fetch_that_repeats_acknowledgements_waits_for_records(tmp_path):
    errors = """
[[fault]]
at = "1s"
kind = "lasting_error"
when = "before ShareAcknowledge"
node = "actor"
error = "COORDINATOR_NOT_AVAILABLE"
for = "5s"
"""
    assert_valid(tmp_path, "franz-go", "sharing", errors)


@pytest.mark.ci
@pytest.mark.parametrize("library", LIBRARIES)
def test_a_new_process_does_not_count_the_copies_of_a_deleted_topic(library, tmp_path):
    events = """
action = [{ at = "2s", do = "recreate_topic", topic = "out" }]
fault = [{ at = "7s", kind = "kill", node = "app", restart_after = "10ms" }]
"""
    assert_valid(tmp_path, library, "transacting", events)
