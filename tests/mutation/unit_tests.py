"""Finds out which unit test fires each guard, by running each test alone without a mutant. A fuzzer
counts with the seeds that are in the repository."""

import collections
import hashlib
import os
import re
import signal
import subprocess
import sys
import tempfile
from xml.etree import ElementTree

from instrumented import BUILD
from recording import DIFFERENT, RUN_SECONDS_MAX, entries

from bench.hunts import TEST_PROGRAMS as PROGRAMS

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


def passes(command, variables):
    limits = "prlimit", f"--cpu={RUN_SECONDS_MAX}", f"--as={8 << 30}", "--core=0"
    with tempfile.TemporaryDirectory() as scratch:
        environment = os.environ | variables | {"RC_PARAMS": "seed=1"}
        ran = subprocess.run([*limits, *command], cwd=scratch, env=environment, capture_output=True)
    if ran.returncode == -signal.SIGINT:
        raise KeyboardInterrupt
    return ran.returncode == 0


def marks_of(command, name, file):
    if not file.exists():
        draft = file.with_suffix(".draft")
        draft.write_bytes(b"")
        if not passes(command, {"FAULTLINE_MUTANT_MARKS": str(draft)}):
            sys.exit(f"this test fails without a mutant: {name}")
        draft.replace(file)
    return [marks for _, marks, _ in entries(file)]


def firing_tests(folder, pool):
    """Returns the name and command of each test in which a site differs, by the mutant's number.
    The test that touches the least code comes first, because it is most likely about that site."""
    tests = []
    for name, command in commands():
        # A test runs again if its program, or a folder of seeds, has changed.
        times = [os.path.getmtime(word) for word in command if os.path.exists(word)]
        key = hashlib.sha256(f"{name} {times}".encode()).hexdigest()[:16]
        tests.append((command, name, folder / f"{key}.marks"))
    print(f"running {len(tests)} unit tests", file=sys.stderr)

    def sites_of(test):
        return {n for marks in marks_of(*test) for n, mark in enumerate(marks) if mark & DIFFERENT}

    firing = collections.defaultdict(list)
    marked = zip(tests, pool.map(sites_of, tests))
    for (command, name, _), sites in sorted(marked, key=lambda one: len(one[1])):
        for number in sites:
            firing[number].append((name, command))
    return firing


def first_failure(number, tests):
    """Returns the name of the first of `tests` that fails with the mutant, or None."""
    for name, command in tests:
        if not passes(command, {"FAULTLINE_MUTANT": str(number)}):
            return name
    return None
