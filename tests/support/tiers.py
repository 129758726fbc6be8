"""Selects the tests of a tier by their marks, and skips those that lack something. From the tier
`ci` on, and in all of .ci/run, a skip is a failure. docs/internals/testing.md has the rules."""

import datetime
import functools
import os
import re
import shutil
import unittest
import zlib

import pytest

from support.program import ANY_STATUS, build_description, faultline

TIERS = ("quick", "ci", "nightly")
# What all tests of a folder need.
FOLDER_NEEDS = {
    "applications": ("app", "supervisor"),
    "interop": ("kcat",),
    "supervisor": ("supervisor",),
}
OUTSIDE_MODULES = ("confluent_kafka", "kafka", "kazoo")


def pytest_addoption(parser):
    parser.addoption(
        "--tier",
        choices=(*TIERS, "all"),
        default=os.environ.get("FAULTLINE_TIER", "quick"),
        help="run the tests up to this tier; `all` also ignores the rotation of nightly tests",
    )


def includes(config, tier):
    chosen = config.getoption("tier")
    return chosen == "all" or TIERS.index(tier) <= TIERS.index(chosen)


def may_skip(config):
    return not includes(config, "ci") and os.environ.get("FAULTLINE_NO_SKIPS") != "ON"


def refuse_skip(report, config):
    if report.skipped and not may_skip(config):
        is_xfail = vars(report).pop("wasxfail", None) is not None
        reason = "An expected failure is a skip too." if is_xfail else report.longrepr[2]
        report.outcome, report.longrepr = "failed", f"This run skips nothing. {reason}"


def tier_of(item):
    """The mark that is closest to the test counts."""
    return next((mark.name for mark in item.iter_markers() if mark.name in TIERS), "quick")


def day_number():
    """A run that is resumed after midnight keeps its day."""
    day = os.environ.get("FAULTLINE_DAY")
    return (datetime.date.fromisoformat(day) if day else datetime.date.today()).toordinal()


def is_due(item):
    """Tests with the same `day` take their turn together, and can share an expensive set-up."""
    mark = item.get_closest_marker("nightly")
    if item.config.getoption("tier") != "nightly":
        return True
    if tier_of(item) != "nightly":
        return False  # The workflow of CI runs it for each change.

    turn = mark.kwargs.get("day", zlib.crc32(item.nodeid.encode()))
    return (day_number() - turn) % mark.kwargs.get("every", 1) == 0


@functools.cache
def has(need):
    if need == "supervisor":
        return faultline("doctor", status=ANY_STATUS).returncode == 0
    if need.startswith("app"):
        if build_description():
            return need in build_description()["parts"].split()
        return faultline("app", "--help", status=ANY_STATUS).returncode == 0
    return shutil.which(need, path=f"{os.environ['PATH']}:/usr/sbin") is not None


def pytest_ignore_collect(collection_path, config):
    """A file of a later tier is not even imported, because it may import what that tier
    installs."""
    if not collection_path.match("test_*.py"):
        return None
    text = collection_path.read_text()
    marks = re.search(r"(?ms)^pytestmark = .*?\n\n", text)
    if not marks or not re.search(r"mark\.(ci|nightly)\b", marks[0]):
        return None
    # A nightly file may have a test of CI.
    tier = "ci" if re.search(r"mark\.ci\b", text) else "nightly"
    return None if includes(config, tier) else True


def pytest_pycollect_makeitem(collector, obj):
    """A class or a function that a file has imported is not among its tests."""
    is_test = callable(obj) and (
        getattr(obj, "__name__", "").startswith("test_")
        or (isinstance(obj, type) and issubclass(obj, unittest.TestCase))
    )
    if (
        is_test
        and isinstance(collector, pytest.Module)
        and obj.__module__ != collector.obj.__name__
    ):
        return []
    return None


@pytest.hookimpl(hookwrapper=True)
def pytest_make_collect_report(collector):
    report = (yield).get_result()
    refuse_skip(report, collector.config)
    missing = report.failed and re.search(r"No module named '(\w+)", str(report.longrepr))
    if missing and missing[1] in OUTSIDE_MODULES and may_skip(collector.config):
        report.outcome = "skipped"
        report.longrepr = (str(collector.path), 1, f"needs the Python module {missing[1]}")


def pytest_collection_modifyitems(config, items):
    chosen, others = [], []
    for item in items:
        runs = includes(config, tier_of(item)) and is_due(item)
        (chosen if runs else others).append(item)
    config.hook.pytest_deselected(items=others)
    items[:] = chosen


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    needs = [need for mark in item.iter_markers("needs") for need in mark.args]
    for need in (*FOLDER_NEEDS.get(item.nodeid.split("/")[0], ()), *needs):
        if not has(need):
            pytest.skip(f"needs {need}")


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    refuse_skip(report, item.config)
