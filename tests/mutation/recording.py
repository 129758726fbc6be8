"""Records the runs of a hunt without a mutant, and replays them with one.

A run in which a site never differs is the same run with its mutant, so it need not be replayed.
"""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass

from instrumented import PROGRAM

REACHED, DIFFERENT = 1, 2  # as in sites.h
RUN_SECONDS_MAX = 60  # of the processor; then a server is in an endless loop


@dataclass(frozen=True)
class Run:
    system: str
    seed: int
    scenario: str
    marks: bytes  # for each mutant's number
    seconds: float  # the processor time that the hunt had used by then


def entries(file):
    """Yields the text, the marks and the end of each entry that save_marks() has completed."""
    with file.open("rb") as stream:
        while (head := stream.readline()).endswith(b"\n"):
            text_bytes, mark_bytes = map(int, head.split())
            text, marks = stream.read(text_bytes), stream.read(mark_bytes)
            if len(marks) == mark_bytes:
                yield text.decode(), marks, stream.tell()


def processor_seconds(pid):
    """Returns the time of a process and of all its descendants: proc_pid_stat(5)."""
    parents, ticks = {}, {}
    for file in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):  # It has just ended, and now counts for its parent.
            fields, process = file.read_text().rsplit(")", 1)[1].split(), int(file.parent.name)
            parents[process], ticks[process] = int(fields[1]), sum(map(int, fields[11:15]))

    def total(root):
        return ticks.get(root, 0) + sum(total(one) for one in parents if parents[one] == root)

    return total(pid) / os.sysconf("SC_CLK_TCK")


def hunt(system, focus, seconds, variables, runs_max=10**9, on_tick=lambda used: None):
    """Hunts for this processor time, or to the first finding. Without profiles in `focus` that is
    the default hunt. Returns its tally."""
    with tempfile.TemporaryDirectory() as out, tempfile.TemporaryFile() as printed:
        command = [PROGRAM, "hunt", "--system", system, "--out", out, "--runs", str(runs_max)]
        command += "--first --no-reports --json --jobs 1 --budget 24h".split()
        command += [f"--focus={profile}" for profile in focus]
        # Without PATH the hunt has the same profiles on every machine: it finds no real clients.
        with subprocess.Popen(
            command, env=variables, stdout=printed, stderr=subprocess.DEVNULL
        ) as process:
            used = 0
            while process.poll() is None and used < seconds:
                time.sleep(0.3)
                used = max(used, processor_seconds(process.pid))
                on_tick(used)
            process.send_signal(signal.SIGTERM)
        printed.seek(0)
        if process.returncode not in (0, 1, 6, 130):
            sys.exit(f"the hunt of {system} ended with status {process.returncode}")
        tally = json.load(printed)
    # Ctrl-C ends a hunt in order, and its result would pass for that of a whole one.
    if not tally["causes"] and used < seconds and tally["runs"] < runs_max:
        raise KeyboardInterrupt
    return tally


def record(folder, system, focus, seconds, runs_max=None):
    """Returns the runs of a hunt without a mutant. A complete recording in `folder` is reused."""
    file = folder / f"{system}-{runs_max or f'{seconds:g}s'}.runs"
    times = file.with_suffix(".times")
    if not times.exists():
        sys.stderr.write(f"hunting in {system} without a mutant\n")
        file.write_bytes(b"")
        sizes = []
        tally = hunt(
            system,
            focus,
            float("inf") if runs_max else seconds,
            {"FAULTLINE_MUTANT_MARKS": str(file)},
            runs_max or 10**9,
            lambda used: sizes.append((file.stat().st_size, used)),
        )
        if tally["causes"]:
            sys.exit(
                "without a mutant, the hunt finds {rule} in {profile}: {sentence}".format(
                    **tally["causes"][0]
                )
            )
        times.write_text(json.dumps(sizes))

    sizes = json.loads(times.read_text())
    return [
        Run(
            system,
            int(text.split()[1]),
            text,
            marks,
            next((used for size, used in sizes if size >= end), sizes[-1][1]),
        )
        for text, marks, end in entries(file)
        if text
    ]


def replay(run, number):
    """Returns what fails in this run with the mutant, or None."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "run.toml").write_text(run.scenario)
        ran = subprocess.run(
            ["prlimit", f"--cpu={RUN_SECONDS_MAX}", "--core=0", PROGRAM, "run", "run.toml"]
            + ["--seed", str(run.seed), "--no-shrink", "--json"],
            cwd=folder,
            env=os.environ | {"FAULTLINE_MUTANT": str(number)},
            capture_output=True,
            errors="replace",
        )
    if ran.returncode in (130, -signal.SIGINT):
        raise KeyboardInterrupt
    if not ran.stdout or ran.returncode == 2:
        raise RuntimeError(f"a replay ended with status {ran.returncode}: {ran.stderr}")
    result = json.loads(ran.stdout)["seeds"][0]
    if result["verdict"].startswith(("valid", "tested nothing", "no verdict")):
        return None
    return result["findings"][0]["anomaly"] if result.get("findings") else "crash"
