"""The checks of CI that need a build of their own, or that read all sources. As tests they join the
shards, and a run that is resumed leaves out those that have passed."""

import concurrent.futures
import os
import pathlib
import shutil

import pytest
from secure_drill import secure_drill

from support.program import BUILD, FAULTLINE, ROOT, build_description, dev, faultline

pytestmark = pytest.mark.ci

# The tests of all that parses bytes of peers and disks, shares memory between threads, or waits on
# fibers.
SANITIZED = ("lib", "broker", "conformance_real", "conformance_sim")
# The one part with threads is the real backend.
THREADED = ("runtime", "asio", "conformance_real")
# The parsers of bytes that come over the wire or from the disk.
FUZZED = """protocol_requests record_batch quorum_frames quorum_log metadata_records log_recovery
    sealed_files compaction group_records transaction_record zookeeper_requests zookeeper_import
    client_quotas http_request sasl_tokens tls_handshake zstd_frames segment_summary""".split()


def dev_as_ci(*words, **variables):
    kept = {name: os.environ.get(name, "") for name in ("FAULTLINE_WERROR", "FAULTLINE_CONDA")}
    dev(*words, variables=kept | {"FAULTLINE_PRESET": BUILD.name} | variables)


@pytest.mark.compiles
def test_unit_tests_and_fuzzers_with_address_sanitizer_and_ubsan():
    """They share a build. The broker's tests take minutes on one core, so the fuzzers run beside
    them."""
    targets = [f"test_{name}" for name in SANITIZED] + [f"fuzz_{name}" for name in FUZZED]
    dev_as_ci("build", "--app", "dev", *targets)

    tests = "test", "--tier", "ci", "--preset", "dev", "--only", ",".join(SANITIZED)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        fuzzers = pool.submit(dev_as_ci, "fuzz", "5", *FUZZED)
        # The search for uses of a stack frame after its return maps memory for each fiber, and more
        # than doubles the time. The night has it.
        dev_as_ci(*tests, ASAN_OPTIONS="detect_stack_use_after_return=0")
        fuzzers.result()


@pytest.mark.compiles
def test_the_real_backend_with_thread_sanitizer():
    dev_as_ci("test", "--preset", "tsan", "--only", ",".join(THREADED))


def drill_without_races(program, folder, monkeypatch):
    options = f"log_path={folder}/race:external_symbolizer_path={shutil.which('addr2line')}"
    monkeypatch.setenv("TSAN_OPTIONS", options)
    try:
        with secure_drill(folder / "report", program) as drill:
            drill.wait_for_bursts(6)
            drill.cluster.run("restart", "1")
            drill.cluster.run("kill", "2")
            drill.wait_for_bursts(3)
            drill.cluster.run("restart", "2")
            for node in drill.cluster.status["nodes"]:
                process = pathlib.Path(f"/proc/{node['pid']}")
                assert (process / "exe").samefile(program)
                assert options in (process / "environ").read_text()
    finally:
        races = "".join(report.read_text() for report in folder.glob("race.*"))
        assert not races, races


@pytest.mark.compiles
@pytest.mark.needs("addr2line")
def test_a_cluster_under_load_with_thread_sanitizer(folder, monkeypatch):
    """It makes a light build in large units, of the program alone, so that it fits into a shard."""
    build = ROOT / "build/tsan-cluster"
    settings = "LIGHT=ON", "UNITS=large", "APP=OFF", "TESTS=OFF"
    cmake = {"program": [build_description()["cmake"]], "cwd": ROOT, "timeout": 3000}
    faultline("--preset", "tsan", "-B", build, *(f"-DFAULTLINE_{s}" for s in settings), **cmake)
    faultline("--build", build, "-j", os.process_cpu_count(), "-t", "faultline", **cmake)
    drill_without_races(build / "cli/faultline", folder, monkeypatch)


@pytest.mark.compiles
def test_the_other_fuzzers_compile_and_replay_their_seeds():
    names = [line.split("\t")[0] for line in (BUILD / "fuzzers.txt").read_text().splitlines()]
    dev_as_ci("fuzz", "0", *(name for name in names if name not in FUZZED))


@pytest.mark.compiles
def test_gcc_builds_everything_and_gives_the_same_runs():
    """It does not optimise, so that it fits into a shard. The night has an optimised build."""
    build = ROOT / "build/gcc"
    settings = "-DCMAKE_CXX_COMPILER=g++", "-DCMAKE_C_COMPILER=gcc", "-DCMAKE_CXX_FLAGS_RELEASE=-O0"
    cmake = [build_description()["cmake"]]
    summary = faultline("-S", ROOT, "-B", build, "-G", "Ninja", *settings, program=cmake).text
    assert "leaves out" not in summary
    faultline("--build", build, "-j", os.process_cpu_count(), program=cmake, timeout=3000)
    assert faultline("app", "--help", program=[build / "cli/faultline"]).stdout

    words = (
        "run",
        "leader-crash",
        "--set",
        "duration=3s",
        "--set",
        "checks.require={}",
        "--seeds",
        "1..3",
        "--json",
    )
    hashes = [
        [seed["hash"] for seed in faultline(*words, program=[one], status=None).json["seeds"]]
        for one in (FAULTLINE, build / "cli/faultline")
    ]
    assert len(hashes[0]) == 3 and hashes[0] == hashes[1]


@pytest.mark.compiles
def test_clang_tidy_finds_nothing():
    dev("lint", "--only", "tidy")


@pytest.mark.compiles
def test_the_other_unit_tests_with_all_cases_of_ci():
    """`./dev test` has run fewer random cases, and none with the tag [ci]."""
    dev_as_ci("test", "--tier", "ci", "--unit", "--exclude-regex", f"^({'|'.join(SANITIZED)})$")
