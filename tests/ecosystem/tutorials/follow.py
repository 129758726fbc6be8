"""Follows a page as its reader would, and compares each command's result with the page.

A command must end with the status of the verdict that the page shows, and print each line shown.
The details of a simulation change with the code, the client libraries and the machine's speed. So
only the words of its verdict must be the same, and the transcript names the lines that differ.
A page that is `exact` has no such exception.
"""

import contextlib
import re
import shutil
import time

from ecosystem.fixture import expect
from ecosystem.tutorials.steps import steps_of
from ecosystem.tutorials.terminal import ROOT, Terminal

SIMULATION = re.compile(r"(\./dev|faultline) (app|run)\b")
FAILING_VERDICT = re.compile(r" is broken: |^a check failed: |^safety violated: |: invalid$")
BACKGROUND_SECONDS = 30


def missing_lines(lines, output, varying):
    """White space does not count, and "..." or a match of `varying` stands for any text."""
    printed = [" ".join(line.split()) for line in output.splitlines()]

    def is_printed(line):
        parts = re.split("|".join((r"\.\.\.", *varying)), " ".join(line.split()))
        return any(re.fullmatch(".+".join(map(re.escape, parts)), each) for each in printed)

    return [line for line in lines if not is_printed(line)]


def entry_for(step, table, default=None):
    return next((value for text, value in table.items() if step.mentions(text)), default)


def complaint_about(step, page, terminal, compares_text):
    """Runs the step. Returns how its result contradicts the page, or None."""
    status = terminal.run(entry_for(step, page.typed_as, "{}").replace("{}", step.command))
    fails = any(map(FAILING_VERDICT.search, step.verdict())) or any(map(step.mentions, page.fail))
    if status != int(fails):
        return f"`{step.command}` ended with {status}, and not with {int(fails)}"

    if not compares_text:
        return None

    required, varying = step.shown, page.varying
    if SIMULATION.match(step.command) and not page.exact:
        required, varying = step.verdict(), (r"\d+",)

    deadline = time.monotonic() + BACKGROUND_SECONDS
    while missing := missing_lines(required, terminal.output(), varying):
        if time.monotonic() > deadline:
            return f"`{step.command}` did not print '{missing[0]}'"
        time.sleep(0.1)
    return None


def follow(page, program, folder, root=ROOT):
    """Another `root` has the files of a release. Its pages promise statuses, and no wording."""
    steps = list(steps_of((root / page.path).read_text()))
    expect(steps, f"{page.path} has no commands")
    for text in (*page.skipped, *page.typed_as, *page.fail):
        is_used = any(step.mentions(text) for step in steps)
        expect(is_used, f"{page.path} no longer has '{text}': correct tutorials/pages.py")

    complaints, skipped, differing = [], [], 0
    with contextlib.closing(Terminal(program, folder, page.downloads, root)) as terminal:
        for step in steps:
            if reason := entry_for(step, page.skipped):
                skipped.append(f"skipped `{step.command}`: {reason}")
            elif complaint := complaint_about(step, page, terminal, root == ROOT):
                complaints.append(complaint)
            else:
                for line in missing_lines(step.shown, terminal.output(), page.varying):
                    terminal.note(f"ONLY ON THE PAGE: {line}")
                    differing += 1

    expect(not complaints, "; ".join((*complaints, f"see {terminal.transcript}")))
    shutil.rmtree(terminal.clone, ignore_errors=True)  # Killed servers may still be writing.
    details = [f"lines that differ in details: {differing}"] if differing else []
    return "; ".join((f"{len(steps) - len(skipped)} of {len(steps)} steps", *details, *skipped))
