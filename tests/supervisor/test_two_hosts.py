"""Tests that TCP between two supervised hosts gives each call the result that Linux gives it."""

import collections
import subprocess
import sys
from pathlib import Path

import pytest

from supervisor.test_differential import SUPERVISE

SCRIPT = [sys.executable, "-B", str(Path(__file__).with_name("two_hosts.py"))]


def cases_of(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True)
    cases = collections.defaultdict(list)
    for line in sorted(done.stdout.splitlines()):
        if " = " in line:
            name, step = line.split(" ", 1)
            cases[name].append(step)
    return cases


@pytest.mark.needs("ip")
@pytest.mark.parametrize(
    "seeds",
    [
        pytest.param(1100, marks=pytest.mark.ci),
        pytest.param(5000, marks=pytest.mark.nightly(every=7)),
    ],
)
def test_closes_resets_and_timers_are_those_of_linux(seeds):
    on_linux = cases_of("unshare", "--map-root-user", "--net", *SCRIPT, "linux", str(seeds))
    supervised = cases_of(SUPERVISE, "--hosts", *SCRIPT, "supervised", str(seeds))

    results = " ".join(step for steps in on_linux.values() for step in steps)
    for error in "EPIPE", "SIGPIPE", "ECONNRESET", "ENOTCONN", "ETIMEDOUT":
        assert error in results
    differing = [name for name in on_linux if supervised[name] != on_linux[name]]
    for name in differing[:1]:
        assert supervised[name] == on_linux[name], differing
