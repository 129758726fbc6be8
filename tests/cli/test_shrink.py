"""`faultline shrink` writes the smallest scenario that fails in the same way as a given seed, and
ends with the command that repeats it."""

import json
import pathlib
import shlex
import signal
import subprocess
import time

import pytest

from support.program import FAULTLINE, faultline

LYING = """
duration = "4s"
[[topic]]
name = "orders"
[[topic]]
name = "other"
[[producer]]
name = "writer"
topics = ["orders"]
count = 2
every = "20ms"
[[consumer]]
name = "reader"
topics = ["other"]  # a record that it had read before the loss would be another reason, which shrinking keeps
[chaos.pause]
every = "1s"
for = "100ms"
[[fault]]
at = "1s"
kind = "lying_flush"
for = "2s"
[[fault]]
at = "2s"
kind = "power_loss"
restart_after = "50ms"
"""


def interrupt_search(process):
    """Sends what Ctrl-C sends, as soon as several groups of workers have come and gone: the first
    run is over then."""
    children = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children")
    seen = set()
    while len(seen) < 6:
        assert process.poll() is None, "it ended on its own"
        seen |= set(children.read_text().split())
        time.sleep(0.001)
    process.send_signal(signal.SIGINT)


@pytest.fixture(autouse=True)
def scenario(folder):
    (folder / "disk.toml").write_text(LYING)


def test_the_result_is_small_and_its_command_repeats_it():
    shrunk = faultline("shrink", "disk.toml", "--rule", "lost-write")
    for part in (
        "needs all of:",
        "lying flush of broker-0 at ",
        "power loss of broker-0 at ",
        "producer writer",
    ):
        assert part in shrunk.stdout, shrunk.stdout
    again = faultline(*shlex.split(shrunk.stdout.splitlines()[-1]), "--json", program=(), status=1)
    (seed,) = json.loads(again.stdout)["seeds"]
    assert "lost-write" in [anomaly["name"] for anomaly in seed["anomalies"]], again.stdout
    text = pathlib.Path("disk-seed-1.toml").read_text()
    assert text.count("[[fault]]") == 2 and "reader" not in text, text

    faultline("shrink", "disk-seed-1.toml", "--seed", seed["seed"], "--out", "again.toml")
    assert pathlib.Path("again.toml").read_text().count("[[fault]]") == 2


@pytest.mark.ci
def test_a_run_shrinks_what_it_finds():
    both = faultline("run", "disk.toml", "--shrink", "--out", "found", "--json", status=1)
    report = json.loads(both.stdout)["shrunk"]
    assert report["minimal"] and report["file"] == "found/disk-seed-1/shrunk.toml", both.stdout
    assert pathlib.Path(report["file"]).exists()


def test_mistakes_of_usage_are_named():
    fault_free = faultline("shrink", "disk.toml", "--set", "fault=[]", status=1)
    assert fault_free.stderr == "seed 1: nothing fails\n", fault_free.stderr
    faultline("shrink", "disk.toml", "--out", "nowhere/small.toml", status=2)
    pathlib.Path("disk-seed-2.toml").write_text('name = "disk"\n' + LYING)
    over_itself = faultline("shrink", "disk-seed-2.toml", "--seed", "2", status=2)
    assert "--out" in over_itself.stderr, over_itself.stderr


@pytest.mark.ci
def test_ctrl_c_keeps_the_smallest_so_far():
    search = subprocess.Popen(
        [FAULTLINE, "shrink", "disk.toml", "--set", "duration=60s", "--json"],
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        interrupt_search(search)
        output, _ = search.communicate(timeout=60)
    finally:
        search.kill()
    assert search.returncode == 130, search.returncode
    report = json.loads(output)
    assert report["minimal"] is False, output
    faultline("run", report["file"], "--seed", report["seed"], status=1)
