"""Finds out which unit test fires each guard, by running each test alone without a mutant. A fuzzer
counts with the seeds that are in the repository."""

import hashlib
import os
import re
import subprocess
import sys
import tempfile
from xml.etree import ElementTree

from instrumented import BUILD
from recording import DIFFERENT, entries

PROGRAMS = (
    "test_broker",
    "test_controller",
    "test_replication",
    "test_raft",
    "test_quorum_node",
    "test_zookeeper",
    "test_lib",
)
FUZZERS = (
    "compaction",
    "group_records",
    "log_recovery",
    "sealed_files",
    "quorum_frames",
    "quorum_log",
    "sasl_tokens",
    "transaction_record",
    "zookeeper_import",
    "zookeeper_requests",
)
TARGETS = (*PROGRAMS, *(f"fuzz_{name}" for name in FUZZERS))


def names_in(program):
    """Catch2 2 prints a name on each line. Catch2 3 does not know that option."""
    words = [program, "~[nightly]~[.]"]
    listed = subprocess.run([*words, "--list-test-names-only"], capture_output=True, text=True)
    if not listed.stderr:
        return listed.stdout.splitlines()
    xml = subprocess.check_output([*words, "--list-tests", "--reporter", "xml"])
    return [name.text for name in ElementTree.fromstring(xml).iter("Name")]


def commands():
    for program in (BUILD / "tests/unit" / name for name in PROGRAMS):
        for name in names_in(program):
            yield name, [program, re.sub(r'([][,*~"\\])', r"\\\1", name)]
    for line in (BUILD / "fuzzers.txt").read_text().splitlines():
        name, program, *seeds = line.split()
        if name in FUZZERS:
            yield f"fuzzer {name}", [program, "-runs=0", *seeds]


def marks_of(command, name, file):
    if not file.exists():
        draft = file.with_suffix(".draft")
        draft.write_bytes(b"")
        with tempfile.TemporaryDirectory() as scratch:
            ran = subprocess.run(
                command,
                cwd=scratch,
                env=os.environ | {"FAULTLINE_MUTANT_MARKS": str(draft), "RC_PARAMS": "seed=1"},
                capture_output=True,
            )
        if ran.returncode != 0:
            sys.exit(f"this test fails without a mutant: {name}")
        draft.replace(file)
    return [marks for _, marks, _ in entries(file)]


def firing_tests(folder, pool):
    """Returns a test in which the site differs, by the mutant's number. The test that touches the
    least code is the one that is most likely about this site."""
    tests = []
    for name, command in commands():
        # A test runs again if its program, or a folder of seeds, has changed.
        times = [os.path.getmtime(word) for word in command if os.path.exists(word)]
        key = hashlib.sha256(f"{name} {times}".encode()).hexdigest()[:16]
        tests.append((command, name, folder / f"{key}.marks"))
    print(f"running {len(tests)} unit tests", file=sys.stderr)

    def sites_of(test):
        return test[1], {
            n for marks in marks_of(*test) for n, mark in enumerate(marks) if mark & DIFFERENT
        }

    widest_first = sorted(pool.map(sites_of, tests), key=lambda one: -len(one[1]))
    return {number: name for name, sites in widest_first for number in sites}
