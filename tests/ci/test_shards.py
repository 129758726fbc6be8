"""Tests the division of the tier `ci` into shards: first its rules, and then the real one."""

import json
import random
import sys

import pytest

from support import journal, shards
from support.program import BUILD, ROOT, faultline
from support.shards import SHARD_SECONDS, Group


def random_groups(seed, count):
    draw = random.Random(seed)
    return [
        Group(
            draw.choice(list(shards.SHARE)),
            {f"{n}::{k}": draw.choice([0.1, 5, 40, 250]) for k in range(draw.randint(1, 3))},
        )
        for n in range(count)
    ]


def names(division):
    return [sorted(shard.tests) for shard in division]


@pytest.mark.parametrize("count", [0, 1, 7, 60, 200])
def test_each_test_is_in_one_shard_and_no_shard_is_too_long(count):
    for seed in range(10):
        groups = random_groups(seed, count)
        division = shards.divide(groups)
        assert sorted(sum(names(division), [])) == sorted(t for g in groups for t in g.seconds)
        assert max(shard.cost for shard in division) <= SHARD_SECONDS
        assert names(shards.divide(reversed(groups))) == names(division)


def test_tests_without_a_recorded_time_make_more_shards():
    def count(tests):
        groups = (shards.group_with_times("serial", [str(n)], {}) for n in range(tests))
        return len(shards.divide(groups))

    assert [count(tests) for tests in (30, 31, 300)] == [1, 2, 10]


def test_a_group_that_is_too_long_has_a_shard_to_itself():
    groups = [Group("serial", {name: spent}) for name, spent in (("a", 5000), ("b", 1), ("c", 1))]
    assert names(shards.divide(groups)) == [["a"], ["b", "c"]]


def test_the_hash_chooses_each_shard_unless_a_test_has_failed():
    division = shards.divide(Group("serial", {name: 800}) for name in "abc")
    assert {shards.choose(division, f"{n:x}", {"gone"})[0] for n in range(3)} == {1, 2, 3}
    assert {shards.choose(division, f"{n:x}", {"b"})[0] for n in range(3)} == {2}


def ctests(folder, tier, **variables):
    """Returns the Python tests that CTest would run. It must not add a test that shows an error."""
    # CTest writes its list of these tests into the build's folder, where another CTest may read it.
    listing = (BUILD / "tests/PythonTests.cmake").read_text()
    own = listing.replace(f"{BUILD}/tests/python_tests", f"{folder}/python_tests")
    (folder / "CTestTestfile.cmake").write_text(own)
    chosen = {"FAULTLINE_TIER": tier} | variables
    shown = faultline("--show-only=json-v1", program=["ctest"], variables=chosen).json["tests"]
    assert "collect_python_tests" not in [test["name"] for test in shown]
    words = (word for test in shown for word in test["command"])
    return [word for word in words if "::" in word]


@pytest.mark.ci
def test_a_resumed_run_may_have_no_python_test_left(folder):
    journal.write(folder / "passed", dict.fromkeys(ctests(folder, "quick"), 1))
    assert ctests(folder, "quick", FAULTLINE_JOURNAL=str(folder / "passed")) == []


@pytest.mark.ci
def test_the_quick_tier_and_the_shards_are_all_of_the_tier_ci(folder):
    """CTest says what it would run for each shard, and pytest alone says what the tier has."""
    script = {"program": [sys.executable, "-B", "-m"], "cwd": ROOT / "tests"}
    ran = ctests(folder, "quick")
    for shard in json.loads(faultline("support.shard_commands", "list", "--json", **script).stdout):
        journal.write(folder / "selection", dict.fromkeys(shard["tests"], 1))
        ran += ctests(folder, "ci", FAULTLINE_SELECTION=str(folder / "selection"))

    words = "pytest", "--collect-only", "-q", "--tier=ci"
    tier = faultline(*words, **script).stdout.splitlines()
    assert len(ran) > 800
    assert sorted(ran) == sorted(line for line in tier if "::" in line)


@pytest.mark.ci
def test_pytest_collects_each_file_of_tests():
    words = "-B", "-m", "pytest", "--collect-only", "-q", "--tier=all"
    listed = faultline(*words, program=[sys.executable], cwd=ROOT / "tests").stdout.splitlines()
    files = {str(it.relative_to(ROOT / "tests")) for it in (ROOT / "tests").rglob("test_*.py")}
    written = {file for file in files if "testdata/" not in file and "node_modules/" not in file}
    assert written - {line.split("::")[0] for line in listed} == set()
