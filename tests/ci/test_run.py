"""Runs .ci/run in a small repository, whose ./dev only notes each command and runs three tests.
Each of them is recorded with 13 minutes, and so is a shard."""

import re
import shutil
import subprocess
import sys

import pytest

from support import journal
from support.program import ROOT, faultline

pytestmark = pytest.mark.ci

DEV = """#!/usr/bin/env bash
echo "$*" >>build/commands
[[ ! -e build/edit || $1 != build ]] || touch edited-during-the-run
[[ ! -e "build/fail $*" ]] || exit 1
[[ $* == "test --tier ci"* && ! -e build/forget ]] || exit 0
export FAULTLINE_TIER=ci
build/python/bin/python3 -B -m pytest tests --collect-only -qq \\
  --write-ctests=build/CTestTestfile.cmake
exec ctest --test-dir build --no-tests=error --output-on-failure
"""
TESTS = """
import atexit, os, pytest
from support.program import ROOT

@pytest.mark.ci
@pytest.mark.serial
@pytest.mark.parametrize("name", "abc")
def test_it(name):
    with open(ROOT / "build/commands", "a") as commands:
        print(name, file=commands)
    if (ROOT / f"build/crash {name}").exists():
        atexit.register(os.abort)
    if (ROOT / f"build/exit {name}").exists():
        os._exit(0)
    assert not (ROOT / f"build/fail {name}").exists()
"""
COMMON = [f"lint --only {check}" for check in ("text", "new", "changed")]
COMMON += ["build --app release all", "test"]
RELEASE = "release --test -k test_tarball"


class Repository:
    def __init__(self, root):
        self.root = root
        for name in (".ci", "tests/support"):
            shutil.copytree(ROOT / name, root / name)
        for name in ("tests/conftest.py", "tests/pytest.ini", ".gitignore"):
            shutil.copy(ROOT / name, root / name)
        for name, text in {
            "dev": DEV,
            "tests/test_a.py": TESTS,
            "tools/build_report.py": "",
        }.items():
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).write_text(text)
        (root / "dev").chmod(0o755)
        (root / "build").mkdir()
        (root / "build/python").symlink_to(sys.prefix)
        self.times = root / ".ci/times.tsv"
        journal.write(self.times, {f"test_a.py::test_it[{name}]": 780 for name in "abc"})
        subprocess.run("git init -q && git add .", shell=True, cwd=root, check=True)

    def flag(self, name):
        return self.root / "build" / name

    def run(self, *words, status=0):
        """Sets self.commands to what ./dev has done, and self.tests to the tests that ran."""
        self.flag("commands").write_text("")
        variables = {"XDG_CACHE_HOME": str(self.flag("cache"))}
        variables["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
        ran = faultline(*words, program=[self.root / ".ci/run"], variables=variables, status=status)
        self.commands = self.flag("commands").read_text().splitlines()
        self.tests = "".join(line for line in self.commands if len(line) == 1)
        return ran.text


@pytest.fixture
def repository(folder):
    return Repository(folder)


def test_a_bare_run_has_the_common_steps_and_one_shard_and_names_the_rest(repository):
    said = repository.run()
    assert repository.commands[1:6] == COMMON and RELEASE not in repository.commands
    assert sum("random.toml --seeds" in command for command in repository.commands) == 2
    chosen = repository.tests
    assert len(chosen) == 1 and re.search(r"shard \d of 3, by the hash of the tree", said)

    repository.run(*re.search(r"To run them: \.ci/run (.*)", said)[1].split())
    assert sorted(chosen + repository.tests) == ["a", "b", "c"] and RELEASE in repository.commands


def test_a_mistake_of_style_ends_the_run_before_anything_is_compiled(repository):
    repository.flag("fail lint --only text").touch()
    assert ".ci/run text" in repository.run(status=1)
    assert repository.commands == ["setup", "lint --only text"]


def test_a_shard_that_has_failed_runs_again_until_it_passes(repository):
    repository.run()
    by_hash = repository.tests
    other = "b" if by_hash == "a" else "a"
    repository.flag(f"fail {other}").touch()
    repository.run("--shard", "abc".index(other) + 1, status=1)
    assert f"[{other}] did not pass in an earlier run" in repository.run(status=1)

    repository.flag(f"fail {other}").unlink()
    repository.run()
    assert repository.tests == other
    repository.run()
    assert repository.tests == by_hash


def test_all_goes_on_after_a_failure_and_begins_anew_after_a_pass(repository):
    repository.flag("fail b").touch()
    repository.run("--all", status=1)
    assert repository.tests == "abc" and RELEASE in repository.commands

    repository.flag("fail b").unlink()
    repository.run("--all")
    assert repository.tests == "b" and not {*COMMON, RELEASE} & {*repository.commands}
    repository.run("--all")
    assert repository.tests == "abc"


def test_all_begins_anew_after_any_change_of_the_files(repository):
    repository.flag("fail test").touch()
    repository.run("--all", status=1)
    (repository.root / "not-yet-added").touch()
    repository.flag("edit").touch()
    assert "cannot be resumed" in repository.run("--all", status=1)
    assert repository.commands[1:] == COMMON


def test_a_shard_fails_if_one_of_its_tests_was_never_started(repository):
    repository.flag("forget").touch()
    assert "1 of 1 tests did not pass" in repository.run("shard-1", status=1)


def test_a_process_that_crashes_after_its_test_or_exits_in_it_runs_again(repository):
    flags = repository.flag("crash a"), repository.flag("exit b")
    for flag in flags:
        flag.touch()
    assert "shard-1 has failed earlier" in repository.run("--all", status=1)
    for flag in flags:
        flag.unlink()
    repository.run("--all")
    assert repository.tests == "ab"


@pytest.mark.parametrize(
    "lines, expected",
    [
        ("pytest.importorskip('nope')\ndef test_x(): pass", "This run skips nothing"),
        ("@pytest.mark.ci\n@pytest.mark.xfail\ndef test_x(): 1 / 0", "This run skips nothing"),
        (
            "pytestmark = pytest.mark.nightly\n\n@pytest.mark.ci\ndef test_x(): 1 / 0",
            "ZeroDivision",
        ),
    ],
    ids=["skipped file", "xfail", "nightly file"],
)
def test_no_test_drops_out_unnoticed(repository, lines, expected):
    repository.times.write_text("")
    (repository.root / "tests/test_b.py").write_text(f"import pytest\n{lines}\n")
    assert expected in repository.run("shard-1", status=1)


def test_a_damaged_line_of_the_times_is_named(repository):
    repository.times.write_text("a\t1\n<<<<<<< HEAD\n")
    assert "times.tsv:2: expected" in repository.run("--list", status=1)


def test_recorded_times_replace_the_old_ones_but_not_that_of_a_cold_build(repository):
    (repository.root / "tests/test_b.py").write_text(
        "import pytest\n@pytest.mark.ci\n@pytest.mark.compiles\ndef test_it(): pass\n"
    )
    journal.write(repository.times, {"test_b.py::test_it": 600, "gone": 1})
    assert "3 of its tests have no recorded time" in repository.run("shard-1")
    repository.run("--record")
    times = journal.read(repository.times)
    assert times.pop("test_b.py::test_it") == 600
    assert len(times) == 3 and max(times.values()) < 600


@pytest.mark.parametrize("words", ["--shard 4", "--shard", "shard-0", "shard-4", "lnt", "--all x"])
def test_a_wrong_command_builds_nothing(repository, words):
    repository.run(*words.split(), status=2)
    assert set(repository.commands) <= {"setup", "lint --only text"}
