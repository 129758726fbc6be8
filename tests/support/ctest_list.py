"""Writes the collected tests as CTests, for cmake/PythonTests.cmake.in. CTest then runs them beside
the unit tests, several at a time. The shards of CI are made of the same groups of tests."""

import collections
import json
import os
import pathlib
import sys
import time

import pytest

from support import journal
from support.program import FAULTLINE
from support.tiers import tier_of

# The tests of these folders mostly wait for real servers.
WAITING = ("interop/", "zookeeper/")
# How many of CTest's slots a test of each kind takes. It has two for each core, and one more.
SLOTS = {"waits": 1, "computes": 2, "compiles": 2 * len(os.sched_getaffinity(0)), "serial": 2}
SECONDS_MAX = {"quick": 900, "ci": 1800, "nightly": 7200}
# A shard names its tests in this file, with their recorded times.
SELECTION = os.environ.get("FAULTLINE_SELECTION")
# The tests in this file have passed in an earlier part of the run (.ci/resume.sh).
JOURNAL = os.environ.get("FAULTLINE_JOURNAL")
NOTHING_RAN = 77
skipped_files = []


def pytest_addoption(parser):
    parser.addoption("--write-ctests", type=pathlib.Path, help="with --collect-only")
    parser.addoption("--write-groups", type=pathlib.Path, help="likewise, for the shards")
    parser.addoption("--write-times", help="add each test that has finished to this file")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    began = time.monotonic()
    yield
    if file := item.config.getoption("write_times"):
        journal.append(file, {item.nodeid: time.monotonic() - began})


def pytest_collectreport(report):
    if report.skipped:
        skipped_files.append(report.nodeid)


def group_of(item):
    """Each start of pytest takes half a second, so the quick tests of a file share one. Of the
    others, only those that have a set-up in common do, and those that mostly wait."""
    file = item.nodeid.split("::")[0]
    if file.startswith("release/"):  # They share the artifacts.
        return "release"
    if (
        tier_of(item) == "quick"
        or file.startswith(WAITING)
        or item.get_closest_marker("usefixtures")
    ):
        return file
    return item.parent.nodeid if item.cls and "setUpClass" in vars(item.cls) else item.nodeid


def kind_of(group, items):
    for kind in ("serial", "compiles"):
        if any(item.get_closest_marker(kind) for item in items):
            return kind
    return "waits" if group.startswith(WAITING) else "computes"


def groups_of(items):
    groups = collections.defaultdict(list)
    for item in items:
        groups[group_of(item)].append(item)
    return groups


def ctest_of(group, items, root, seconds):
    name = group.replace("/test_", "/").replace(".py", "").replace("::test_", "::")
    words = [sys.executable, "-B", root / "support/run_group.py", root]
    words += [item.nodeid for item in items] or [group]
    tier = tier_of(items[0]) if items else "quick"
    kind = kind_of(group, items)
    properties = {
        "LABELS": "program",
        "ENVIRONMENT": f"FAULTLINE={FAULTLINE};PYTEST_DISABLE_PLUGIN_AUTOLOAD=1",
        "PROCESSORS": SLOTS[kind],
        "TIMEOUT": max(SECONDS_MAX[tier_of(item)] for item in items) if items else 60,
        # CTest starts the longest tests first, so that no core waits for one at the end.
        "COST": sum(seconds.get(item.nodeid, 0) for item in items)
        or (1 if tier == "quick" else 30),
        "SKIP_RETURN_CODE": NOTHING_RAN,
    }
    if kind == "serial":
        properties["RUN_SERIAL"] = "ON"
    if any(item.get_closest_marker("port_9092") for item in items):
        properties["RESOURCE_LOCK"] = "port_9092"

    def quoted(*texts):
        return " ".join(f"[====[{text}]====]" for text in texts)

    pairs = quoted(*(word for pair in properties.items() for word in pair))
    test = quoted(name)
    return f"add_test({test} {quoted(*words)})\nset_tests_properties({test} PROPERTIES {pairs})\n"


def pytest_collection_finish(session):
    if file := session.config.getoption("write_ctests"):
        seconds = journal.read(SELECTION) if SELECTION else {}
        items = [item for item in session.items if not SELECTION or item.nodeid in seconds]
        passed = journal.read(JOURNAL) if JOURNAL else {}
        items = [item for item in items if item.nodeid not in passed]
        groups = {name: [] for name in skipped_files} | groups_of(items)
        root = session.config.rootpath
        file.write_text("".join(ctest_of(*group, root, seconds) for group in groups.items()))

    if file := session.config.getoption("write_groups"):
        groups = groups_of(item for item in session.items if tier_of(item) == "ci")
        rows = [
            {"kind": kind_of(name, items), "tests": [item.nodeid for item in items]}
            for name, items in groups.items()
        ]
        file.write_text(json.dumps(rows))


def pytest_sessionfinish(session, exitstatus):
    """CTest must not show a file as passed if all of its tests were skipped."""
    seen = session.config.pluginmanager.get_plugin("terminalreporter").stats
    has_failed = exitstatus not in (pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED)
    if "skipped" in seen and "passed" not in seen and not has_failed:
        if not session.config.getoption("collectonly"):
            session.exitstatus = NOTHING_RAN
