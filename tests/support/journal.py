"""The journal of a run: a line for each test that has passed, with a tab and its seconds.

A run that is resumed leaves those tests out (.ci/resume.sh). The recorded times of CI have the same
format.
"""

import pathlib


def read(file):
    """Returns the seconds of each test. A file that does not exist has no tests."""
    file = pathlib.Path(file)
    rows = (line.partition("\t") for line in file.read_text().splitlines()) if file.exists() else ()
    return {test: float(seconds) for test, _, seconds in rows if seconds}


def line(test, seconds):
    return f"{test}\t{seconds:.1f}\n"


def append(file, test, seconds):
    """Tests that run side by side can share the file, because a line is one write."""
    with open(file, "a") as journal:
        journal.write(line(test, seconds))


def write(file, seconds):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text("".join(line(*row) for row in sorted(seconds.items())))
