"""The ways in which `known-bugs` ends."""

from cli.agreement import Case, refused, with_files
from cli.agreement import scenarios as s


def bug(outcome, text, options):
    """The bug does not show in these scenarios, so their faults decide."""
    text += 'bug = ["kip-101"]\nexpect.finding = "lost-write"\n'
    words = f"known-bugs --jobs=1 --folder=bugs {options}"
    return Case(outcome, with_files(words, bugs__one=text), streams=True)


CASES = {
    "found": bug("passed", s.LOSING, "--clean=0"),
    "not found": bug("failed", s.VALID, "--seeds=2 --clean=1"),
    "not found in the last seed": bug("failed", s.VALID, f"--seed={2**64 - 1} --clean=0"),
    "found without the bug too": bug("failed", s.LOSING, "--clean=1"),
    "interrupted": bug("interrupted", s.VALID, "--seeds=1000000"),
    "a bad input": refused("known-bugs --folder=absent", "--folder absent: "),
}
