"""Tests the ways in which another CMake project gets Faultline, and plain CMake itself."""

import json
import shutil

import pytest

from support.program import BUILD, ROOT, build_description, faultline

pytestmark = pytest.mark.ci

FETCHING = f"""
cmake_minimum_required(VERSION 4.4)
project(mine LANGUAGES CXX)
include(FetchContent)
FetchContent_Declare(faultline SOURCE_DIR "{ROOT}")
FetchContent_MakeAvailable(faultline)
add_executable(mine mine.cc)
target_link_libraries(mine PRIVATE faultline::base)
"""
MINE = """
#include "base/text.h"
static_assert(__cplusplus >= 202002L);
int main() { return faultline::in_lower_case("A") == "a" ? 0 : 1; }
"""


def cmake(*words, **options):
    return faultline(*words, program=[build_description()["cmake"]], **options).text


def build_with_installed_package(example, folder):
    """The steps of docs/guides/testing/your-own-system.md, with the system's own compiler."""
    cmake("--install", BUILD, "--prefix", folder / "installed")
    installed = (folder / "installed").rename("moved").resolve()
    for file in installed.rglob("*.cmake"):
        assert str(ROOT) not in file.read_text(), file
    faultline("--version", program=[installed / "bin/faultline"])

    shutil.copytree(ROOT / "examples" / example, "mine")
    cmake("-S", "mine", "-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={installed}")
    cmake("--build", "build")


def test_a_property_of_another_project_finds_its_failure(folder):
    build_with_installed_package("outside", folder)
    failure = faultline(program=["build/first"], status=1).stdout
    assert "was given twice" in failure
    assert [line for line in failure.splitlines() if line.startswith("kind")] == [
        'kind = "power_loss"'
    ]
    faultline("sync", program=["build/first"])
    faultline(program=["build/tickets_test"])


def test_the_machines_of_another_project_pass_and_find_their_bugs(folder):
    build_with_installed_package("properties", folder)
    seeded = {"variables": {"RC_PARAMS": "seed=1"}}
    for machine, bug in ("log_machine", "kafka-0.8"), ("queue_machine", "ack-before-sync"):
        program = [f"build/{machine}"]
        assert "holds for 100 examples" in faultline(program=program, **seeded).stdout
        assert not (folder / "out").exists()
        failure = faultline(bug, program=program, status=1, **seeded).stdout
        assert len(failure.splitlines()) <= 10, failure
        runner = {"program": program} if machine == "queue_machine" else {}
        replay = f"replay    {machine if runner else 'faultline'} run report.html"
        for saved in "scenario.toml", "report.txt":
            assert replay in (folder / "out" / saved).read_text()
        assert "matches the report" in faultline("run", "out", status=1, **runner).stdout
        if runner:
            assert f"replays it: {machine} run" in faultline("run", "out", status=2).stderr
        shutil.rmtree("out")


def test_a_system_of_another_project_runs(folder):
    build_with_installed_package("primary_backup", folder)
    faultline("run", "mine/faults.toml", "--seeds", "1..20", program=["build/primary_backup"])


def test_fetch_content_builds_only_what_is_linked_and_sets_the_standard(folder):
    (folder / "CMakeLists.txt").write_text(FETCHING)
    (folder / "mine.cc").write_text(MINE)
    cmake("-B", "build")
    cmake("--build", "build")
    faultline(program=["build/mine"])
    assert [archive.name for archive in folder.rglob("*.a")] == ["libfaultline_base.a"]


@pytest.mark.parametrize("generator", ["Unix Makefiles", "Ninja"])
def test_plain_cmake_builds_optimised_code(generator, folder):
    cmake("-S", ROOT, "-B", "build", "-G", generator, "-DFAULTLINE_UNITS=component")
    commands = json.loads((folder / "build/compile_commands.json").read_text())
    (simulator,) = [one for one in commands if "/faultline_sim.dir/" in one["command"]]
    assert " -O2 " in simulator["command"]
    cmake("--build", "build", "--target", "faultline_base")


def test_a_missing_library_switches_its_part_off(folder):
    summary = cmake("-S", ROOT, "-B", "build", "-DCMAKE_DISABLE_FIND_PACKAGE_Catch2=ON")
    assert "leaves out tests: it needs Catch2" in summary
    assert not (folder / "build/tests/unit").exists()


def test_a_tree_without_app_is_configured_without_it(folder):
    ignored = shutil.ignore_patterns("build", ".git")
    shutil.copytree(ROOT, "tree", ignore=ignored)
    shutil.rmtree("tree/app")
    assert "leaves out app" in cmake("-S", "tree", "-B", "build")
