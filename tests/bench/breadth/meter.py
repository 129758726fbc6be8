"""Runs one command, and measures its processor time and its peak memory."""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import time
from dataclasses import dataclass

from applications.search.task_clock import TaskClock
from bench.breadth.stage import last_words
from bench.versus.clusters import Failed, processor_seconds

WALL_SECONDS_MAX = 900
QUIET_SECONDS = 0.1
# A server that uses less of a core is idle.
IDLE_SHARE = 0.01


class OverLimit(Failed):
    """The command has used the processor time that it was given, without the expected result."""


@dataclass
class Cost:
    seconds: float  # Of the command, and of the processes that it has waited for.
    megabytes: float  # Of the largest of those processes.
    server_seconds: float = 0


def server_clocks(pids):
    clocks = {}
    for pid in pids:
        with contextlib.suppress(Failed, OSError):  # It has ended.
            clocks[pid] = processor_seconds(pid)
    return clocks


def seconds_between(before, after):
    return sum(seconds - before.get(pid, 0) for pid, seconds in after.items())


def clocks_when_idle(pids):
    """Servers go on after their response, as when they remove files. Waits for that, but not for
    servers that never rest."""
    clocks = server_clocks(pids)
    for _ in range(50 if clocks else 0):
        time.sleep(QUIET_SECONDS)
        before, clocks = clocks, server_clocks(pids)
        if seconds_between(before, clocks) <= IDLE_SHARE * QUIET_SECONDS * len(clocks):
            break
    return clocks


def interrupt(_stage, process):
    """GNU time ignores this signal, so it reaches only the command."""
    os.killpg(process.pid, signal.SIGINT)


def wait_for_end(process, output, when):
    """Returns the resource usage. `when` is a regular expression and a function of the process."""
    deadline = time.monotonic() + WALL_SECONDS_MAX
    pause = 0.005
    while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
        if time.monotonic() > deadline:
            raise Failed(f"no end after {WALL_SECONDS_MAX} s")
        if when and re.search(when[0], output.read_text(errors="replace")):
            when[1](process)
            when = None
        time.sleep(pause := min(2 * pause, 0.1))
    process.returncode = os.waitstatus_to_exitcode(ended[1])
    return ended[2]


def measure(words, folder, limit_seconds, status=0, stdin="", when=None, supervises=False):
    """Returns the cost, and stdout together with stderr. Fails unless the command ends with
    `status`; with None any status will do."""
    # A child of this process would inherit its peak memory, so a small program goes between.
    if not (gnu_time := shutil.which("time")):
        raise Failed("GNU time is not installed")
    output, peak = folder / "output.txt", folder / "peak.txt"
    launcher = "prlimit", f"--cpu={limit_seconds}", gnu_time, "--format=%M", f"--output={peak}"

    with contextlib.ExitStack() as held:
        if supervises:
            clock = TaskClock()
            held.callback(os.close, clock.file)
        began = time.process_time()
        process = subprocess.Popen(
            [*launcher, *map(str, words)],
            cwd=folder,
            stdin=held.enter_context(open(folder / stdin if stdin else os.devnull)),
            stdout=held.enter_context(output.open("w")),
            stderr=subprocess.STDOUT,
            process_group=0,
        )
        try:
            usage = wait_for_end(process, output, when)
        except BaseException:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            raise
        seconds = usage.ru_utime + usage.ru_stime
        if supervises:
            seconds = max(seconds, clock.seconds() - (time.process_time() - began))

    said = output.read_text(errors="replace")
    if status not in (None, process.returncode):
        # The kernel applies the limit by a coarser clock, and may have killed only a worker.
        if seconds >= 0.8 * limit_seconds:
            raise OverLimit(f"status {process.returncode} after {seconds:.0f} processor seconds")
        raise Failed(f"status {process.returncode}, expected {status}: {last_words(said)}")
    return Cost(seconds, int(peak.read_text().split()[-1]) / 1024), said
