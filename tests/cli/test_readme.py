"""Runs the commands of the README as its reader would, and compares their output with the page."""

import pathlib
import re

import pytest

from ecosystem.tutorials.follow import follow
from ecosystem.tutorials.pages import README
from support.program import FAULTLINE, ROOT


def test_it_can_be_read_in_two_minutes():
    assert len((ROOT / "README.md").read_text().splitlines()) <= 105


def test_the_scenario_that_it_quotes_has_those_lines():
    page = (ROOT / "README.md").read_text()
    name = "examples/lost-writes.toml"
    quoted = page.split(f"]({name})")[1].split("```toml\n")[1].split("```")[0]
    assert quoted in (ROOT / name).read_text()


def test_its_bugs_have_the_tickets_of_the_findings():
    def tickets(path):
        row = r"^\|.*(#[\w-]+)\).* \| (KAFKA-\d+|no ticket found) \|$"
        return dict(re.findall(row, (ROOT / path).read_text(), re.MULTILINE))

    assert tickets("README.md")
    assert tickets("README.md") == tickets("docs/findings.md")


@pytest.mark.ci
@pytest.mark.needs("supervisor", "git", "ip")
def test_its_commands_do_what_it_shows(folder):
    print(follow(README, pathlib.Path(FAULTLINE), folder))
