"""Writes the collected tests as CTests, for cmake/PythonTests.cmake.in. CTest then runs them beside
the unit tests, several at a time."""

import collections
import pathlib
import sys

import pytest

from support.program import FAULTLINE
from support.tiers import tier_of

# A test that computes takes two of CTest's slots. The tests of these folders mostly wait for real
# servers, and take one.
WAITING = ("interop/", "zookeeper/")
SECONDS_MAX = {"quick": 900, "ci": 1500, "nightly": 7200}
NOTHING_RAN = 77
skipped_files = []


def pytest_addoption(parser):
    parser.addoption("--write-ctests", type=pathlib.Path, help="with --collect-only")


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


def ctest_of(group, items, root):
    name = group.replace("/test_", "/").replace(".py", "").replace("::test_", "::")
    words = [sys.executable, "-B", "-m", "pytest", "--quiet"]
    words += [f"{root}/{item.nodeid}" for item in items] or [f"{root}/{group}"]
    tier = tier_of(items[0]) if items else "quick"
    properties = {
        "LABELS": "program",
        "ENVIRONMENT": f"FAULTLINE={FAULTLINE};PYTEST_DISABLE_PLUGIN_AUTOLOAD=1",
        "PROCESSORS": 1 if group.startswith(WAITING) else 2,
        "TIMEOUT": max(SECONDS_MAX[tier_of(item)] for item in items) if items else 60,
        "COST": 1 if tier == "quick" else 30,
        "SKIP_RETURN_CODE": NOTHING_RAN,
    }
    if any(item.get_closest_marker("serial") for item in items):
        properties["RUN_SERIAL"] = "ON"
    if any(item.get_closest_marker("port_9092") for item in items):
        properties["RESOURCE_LOCK"] = "port_9092"

    def quoted(*texts):
        return " ".join(f"[=[{text}]=]" for text in texts)

    pairs = quoted(*(word for pair in properties.items() for word in pair))
    test = quoted(name)
    return f"add_test({test} {quoted(*words)})\nset_tests_properties({test} PROPERTIES {pairs})\n"


def pytest_collection_finish(session):
    if file := session.config.getoption("write_ctests"):
        groups = collections.defaultdict(list, {name: [] for name in skipped_files})
        for item in session.items:
            groups[group_of(item)].append(item)
        root = session.config.rootpath
        file.write_text("".join(ctest_of(*group, root) for group in groups.items()))


def pytest_sessionfinish(session, exitstatus):
    """CTest must not show a file as passed if all of its tests were skipped."""
    seen = session.config.pluginmanager.get_plugin("terminalreporter").stats
    has_failed = exitstatus not in (pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED)
    if "skipped" in seen and "passed" not in seen and not has_failed:
        if not session.config.getoption("collectonly"):
            session.exitstatus = NOTHING_RAN
