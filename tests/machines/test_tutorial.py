"""Follows the tutorial on state machines, and compares its code with the examples."""

import pathlib
import re

import pytest

from ecosystem.tutorials.follow import follow
from ecosystem.tutorials.pages import PAGES
from support.program import FAULTLINE, ROOT

PAGE = PAGES["machines"]


@pytest.mark.parametrize(
    ("language", "name"), [("python", "test_log_machine.py"), ("cpp", "log_machine.cc")]
)
def test_it_quotes_the_example(language, name):
    quoted = (ROOT / PAGE.path).read_text().split(f"```{language}\n")[1].split("```")[0]
    assert quoted in (ROOT / "examples/properties" / name).read_text()


@pytest.mark.ci
@pytest.mark.needs("supervisor", "git", "ip")
def test_its_machine_passes_and_finds_the_bug_in_ten_lines(folder):
    follow(PAGE, pathlib.Path(FAULTLINE), folder)
    counterexample = re.findall(r"(?m)^E +state\b.*", (folder / "transcript.txt").read_text())
    assert 3 <= len(counterexample) <= 10, counterexample
