"""Runs the commands of the operator's guide, docs/guides/servers/production.md, on the machines
of machines.py. This needs root privileges.

    ./dev pytest --tier all tests/ecosystem/operators_guide

A command without output in the guide has to succeed. Otherwise each line that the guide shows has
to be in its output.
"""

import dataclasses
import os
import pathlib
import re
import subprocess
import tempfile
import time
import unittest

import pytest
from machines import ADDRESSES, Machines

from support.program import FAULTLINE

pytestmark = [pytest.mark.nightly(every=7), pytest.mark.serial]


GUIDE = pathlib.Path(__file__).resolve().parents[3] / "docs/guides/servers/production.md"
BROKERS = [name for name in ADDRESSES if name != "admin"]
REPEATED = ("faultline health", "promtool")
REPEAT_SECONDS = 90


@dataclasses.dataclass
class Step:
    who: str  # a prompt; or `destroy` or `boot`, and then the command is the name of a machine
    command: str
    shown: list = dataclasses.field(default_factory=list)


def is_whole(command):
    return (
        not command.endswith("\\")
        and not subprocess.run(["bash", "-n", "-c", command], capture_output=True).stderr
    )


def steps_of(text):
    for event, machine, block in re.findall(
        r"<!-- (destroy|boot) (\w+) -->|```console\n(.*?)```", text, re.DOTALL
    ):
        steps = [Step(event, machine)] if event else []
        for line in block.splitlines():
            if prompt := re.fullmatch(r"(\w+)# (.*)", line):
                steps.append(Step(*prompt.groups()))
            elif not is_whole(steps[-1].command):
                steps[-1].command += "\n" + line
            elif line not in ("", "..."):
                steps[-1].shown.append(line)
        yield from steps


def pattern_of(line):
    """Ids, times and sizes differ between runs, and so does the number of a node. Counts do not."""
    varying = (
        r"(?<=directory )[\w-]{22}|(?<=broker )\d|(?<=node )\d|(?<=line )\d+|\d+(?= s$| %| "
        r"MiB)|\d{6}[\d.]*"
    )
    return ".+".join(re.escape(part) for part in re.split(varying, line))


def has_passed(step, status, output):
    if not step.shown:
        return status == 0
    return all(re.search(f"^{pattern_of(line)}$", output, re.MULTILINE) for line in step.shown)


class Guide(unittest.TestCase):
    def run_on(self, machines, name, step):
        deadline = time.monotonic() + (REPEAT_SECONDS if step.command.startswith(REPEATED) else 0)
        while (
            not has_passed(step, *(result := machines.run(name, step.command)))
            and time.monotonic() < deadline
        ):
            time.sleep(1)
        print(f"{name}# {step.command}\n{result[1]}", end="", flush=True)
        self.assertTrue(
            has_passed(step, *result), f"exit status {result[0]}; the guide shows {step.shown}"
        )

    def test_each_command_does_what_the_guide_shows(self):
        steps = list(steps_of(GUIDE.read_text()))
        self.assertTrue(steps)
        machines = Machines(
            self.enterContext(tempfile.TemporaryDirectory()), os.path.realpath(FAULTLINE)
        )
        self.addCleanup(
            lambda: [machines.destroy(name) for name in reversed(list(machines.holders))]
        )
        for name in ADDRESSES:
            machines.boot(name)
        for step in steps:
            if step.who in ("destroy", "boot"):
                getattr(machines, step.who)(step.command)
                continue
            for name in BROKERS if step.who == "each" else [step.who]:
                self.run_on(machines, name, step)
