"""Runs the commands of the README as its reader would, and compares their output with the page."""

import pathlib

import pytest

from ecosystem.tutorials.follow import follow
from ecosystem.tutorials.pages import README
from support.program import FAULTLINE, ROOT


def test_it_can_be_read_in_two_minutes():
    assert len((ROOT / "README.md").read_text().splitlines()) <= 150


def test_the_files_that_it_quotes_have_those_lines():
    page = (ROOT / "README.md").read_text()
    for name in ("examples/failover.toml", "examples/properties/unique-offsets.toml"):
        quoted = page.split(f"]({name})")[1].split("```toml\n")[1].split("```")[0]
        assert quoted in (ROOT / name).read_text(), name


@pytest.mark.ci
@pytest.mark.needs("app", "supervisor", "kcat", "git", "ip")
def test_its_commands_do_what_it_shows(folder):
    print(follow(README, pathlib.Path(FAULTLINE), folder))
