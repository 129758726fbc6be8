"""Runs each workload of Kafka's Java client in the simulator, and checks the installer's errors."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from support.program import ANY_STATUS, faultline

pytestmark = [pytest.mark.nightly, pytest.mark.needs("app", "supervisor", "java", "mvn")]

WORKLOADS = [
    "producing",
    "transacting",
    "classic-group",
    "consumer-group",
    "sharing",
    "administering",
]
# Bugs of release 4.4.0 that need no fault.
LIBRARY_BUGS = (
    r"poll\(\) waits without spinning",
    "polls within max.poll.interval.ms",
    "has left its group loses its partitions",
    "commitAsync callback, .* had not ended when close",
    "close of an idle producer",
    "was revoked at .* which it did not own",
    "Cannot accept new calls when AdminClient is closing",
    "transaction timeout value is not positive",
)
SCENARIO = """
like = "kafka-4"
duration = "10s"
topic = [{ name = "in", partitions = 3 }, { name = "out", partitions = 3 }]
cluster = { brokers = 3, config = { "group.initial.rebalance.delay.ms" = 100 } }

[[program]]
command = ["faultline-client-java", "WORKLOAD", "1"]
suspect = "library"
"""


def run(*words, **variables):
    environment = os.environ | {"PYTHONPATH": str(Path(__file__).parents[1])} | variables
    return subprocess.run(
        words, check=False, capture_output=True, text=True, env=environment, timeout=600
    )


def install(*libraries):
    return run(sys.executable, "-B", "-m", "clients.install", *libraries)


def commands_of(library):
    installed = install(library)
    assert installed.returncode == 0, installed.stderr
    return Path(installed.stdout.strip())


@pytest.mark.parametrize("workload", WORKLOADS)
def test_without_faults_a_workload_finds_only_known_bugs_of_the_library(workload, folder):
    (folder / "s.toml").write_text(SCENARIO.replace("WORKLOAD", workload))
    ran = faultline(
        *("run", "s.toml", "--seed", 1, "--no-shrink", "--jobs", 1, "--json"),
        status=ANY_STATUS,
        variables={"PATH": f"{commands_of('java')}:{os.environ['PATH']}"},
    )
    result = json.loads(ran.stdout)
    [seed] = result["seeds"]
    # Only the first finding counts, because later ones can follow from it.
    first = result["conclusion"]["reason"]
    assert seed["verdict"] == "valid" or re.search("|".join(LIBRARY_BUGS), first), ran.stderr
    assert seed["library_calls"] >= 10


@pytest.mark.parametrize(("library", "lacks"), [("java", []), ("java@4.0.0", ["sharing"])])
def test_a_release_lists_the_workloads_that_it_can_run(library, lacks):
    listed = run(commands_of(library) / "faultline-client-java", "list").stdout.split()
    assert listed == [workload for workload in WORKLOADS if workload not in lacks]


@pytest.mark.parametrize(
    ("words", "error"),
    [
        ([], "expected a workload"),
        (["producing"], "no workload producing without a seed"),
        (["idempotent", "1"], "no workload idempotent that takes a seed"),
        (["producing", "-1"], "the seed is -1"),
    ],
)
def test_the_command_refuses_bad_arguments(words, error):
    ran = run(commands_of("java") / "faultline-client-java", *words, KAFKA_BOOTSTRAP_SERVERS="")
    assert ran.returncode == 2
    assert error in ran.stderr


@pytest.mark.parametrize(
    ("libraries", "error"),
    [
        (["jav"], "there is no library 'jav'"),
        (["java@"], "is no release of java"),
        (["java@../4.0.0"], "is no release of java"),
        (["java", "java@4.0.0"], "two releases"),
    ],
)
def test_the_installer_refuses_bad_names(libraries, error):
    ran = install(*libraries)
    assert (ran.returncode, ran.stdout) == (2, "")
    assert error in ran.stderr
