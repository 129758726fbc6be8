"""`faultline shrink` writes the smallest scenario that fails in the same way as a given seed, and
ends with the command that repeats it."""

import json
import os
import pathlib
import shlex
import signal
import subprocess
import sys
import tempfile
import time

program = sys.argv[1]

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


def call(*arguments):
    return subprocess.run([program, *map(str, arguments)], capture_output=True, text=True)


def expect(what, ran, status):
    assert ran.returncode == status, (
        f"{what}: status {ran.returncode}, not {status}\n{ran.stdout}\n{ran.stderr}"
    )
    print(f"{what}: {status}")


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


with tempfile.TemporaryDirectory() as name:
    os.chdir(name)
    pathlib.Path("disk.toml").write_text(LYING)

    shrunk = call("shrink", "disk.toml", "--rule", "lost-write")
    expect("a lost write", shrunk, 0)
    for part in (
        "needs all of:",
        "lying flush of broker-0 at ",
        "power loss of broker-0 at ",
        "producer writer",
    ):
        assert part in shrunk.stdout, shrunk.stdout
    again = subprocess.run(
        shlex.split(shrunk.stdout.splitlines()[-1]) + ["--json"], capture_output=True, text=True
    )
    expect("the command of the last line", again, 1)
    (seed,) = json.loads(again.stdout)["seeds"]
    assert "lost-write" in [anomaly["name"] for anomaly in seed["anomalies"]], again.stdout
    text = pathlib.Path("disk-seed-1.toml").read_text()
    assert text.count("[[fault]]") == 2 and "reader" not in text, text

    expect(
        "what was shrunk before",
        call("shrink", "disk-seed-1.toml", "--seed", seed["seed"], "--out", "again.toml"),
        0,
    )
    assert pathlib.Path("again.toml").read_text().count("[[fault]]") == 2

    both = call("run", "disk.toml", "--shrink", "--out", "found", "--json")
    expect("a run that shrinks what it found", both, 1)
    report = json.loads(both.stdout)["shrunk"]
    assert report["minimal"] and report["file"] == "found/disk-seed-1/shrunk.toml", both.stdout
    assert pathlib.Path(report["file"]).exists()

    fault_free = call("shrink", "disk.toml", "--set", "fault=[]")
    expect("a seed that does not fail", fault_free, 1)
    assert fault_free.stderr == "seed 1: nothing fails\n", fault_free.stderr
    expect(
        "a folder that is not there", call("shrink", "disk.toml", "--out", "nowhere/small.toml"), 2
    )
    pathlib.Path("disk-seed-2.toml").write_text('name = "disk"\n' + LYING)
    over_itself = call("shrink", "disk-seed-2.toml", "--seed", "2")
    expect("a file that would be written over", over_itself, 2)
    assert "--out" in over_itself.stderr, over_itself.stderr

    search = subprocess.Popen(
        [program, "shrink", "disk.toml", "--set", "duration=60s", "--json"],
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        interrupt_search(search)
        output, _ = search.communicate(timeout=60)
    finally:
        search.kill()
    assert search.returncode == 0, search.returncode
    report = json.loads(output)
    assert report["minimal"] is False, output
    expect(
        "the smallest so far, after Ctrl-C",
        call("run", report["file"], "--seed", report["seed"]),
        1,
    )
