"""Tests the builds that CI has no time for. Each takes 10 to 30 processor minutes, so they take
turns."""

import shutil

import pytest

from support.program import FAULTLINE, ROOT, SCENARIOS, copy_sources, dev, faultline
from support.tiers import day_number

pytestmark = [pytest.mark.nightly, pytest.mark.serial]

WEEK = 7


def hashes_of(program):
    first = day_number() * 1000
    seeds = "--seeds", f"{first}..{first + 4}"
    names = "random", "zookeeper/random", "procedures/hunt/operations-files-broker"
    results = (
        faultline("run", SCENARIOS / f"{name}.toml", *seeds, "--json", program=[program]).json
        for name in names
    )
    return [seed["hash"] for result in results for seed in result["seeds"]]


def require_same_hashes(program):
    expected = hashes_of(FAULTLINE)
    assert len(expected) == 15 and hashes_of(program) == expected


def program_of(preset):
    return ROOT / "build" / preset / "cli/faultline"


@pytest.fixture
def clone(folder):
    copy_sources(folder)
    return folder


def test_the_first_build_has_the_hashes_of_the_release():
    dev("build", "--app", "--full")
    require_same_hashes(program_of("release"))


@pytest.mark.nightly(every=WEEK, day=2)
def test_plain_cmake_with_make_and_gcc_passes_without_app(clone):
    shutil.rmtree("app")
    options = {"timeout": 7200, "variables": {"CXX": "g++", "CC": "gcc", "FAULTLINE_TIER": "quick"}}
    script = "cmake -B build && cmake --build build -j $(nproc) && ctest --test-dir build -j 4"
    faultline(script, program=["sh", "-c"], **options)
    require_same_hashes(clone / "build/cli/faultline")


@pytest.mark.nightly(every=WEEK, day=3)
@pytest.mark.needs("micromamba")
def test_the_two_commands_of_the_readme_with_conda_forge(clone):
    for command in ("demo", "test"):
        dev(command, root=clone, variables={"FAULTLINE_CONDA": "ON"})
    require_same_hashes(clone / "build/release/cli/faultline")


@pytest.mark.nightly(every=WEEK, day=4)
def test_all_unit_tests_and_the_program_with_sanitizers():
    dev("test", "--tier", "nightly", "--unit", "--preset", "dev")
    dev("build", "dev")
    require_same_hashes(program_of("dev"))


@pytest.mark.nightly(every=WEEK, day=5)
def test_each_fuzzer_for_a_minute():
    dev("fuzz", "60")


@pytest.mark.nightly(every=WEEK, day=6)
def test_each_file_compiles_on_its_own():
    dev("lint", "--only", "includes")


def test_the_benchmarks_compile_and_the_checkers_accept_their_histories():
    dev("build", "nightly", "faultline_bench")
    faultline("checkers", program=[ROOT / "build/nightly/tests/bench/faultline_bench"], timeout=900)
