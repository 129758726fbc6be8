"""The journal of a run: a line for each test that has passed, with a tab and its seconds.

A run that is resumed leaves those tests out (.ci/resume.sh). The recorded times of CI have the same
format.
"""

import pathlib
import re
import sys


def read(file):
    """Returns the seconds of each test. A file that does not exist has no tests, and a damaged line
    ends the program."""
    file, seconds = pathlib.Path(file), {}
    for number, line in enumerate(file.read_text().splitlines() if file.exists() else (), 1):
        row = re.fullmatch(r"([^\t]+)\t(\d+(\.\d+)?)", line)
        if not row:
            sys.exit(f"{file}:{number}: expected a test, a tab and its seconds. Remove this line.")
        seconds[row[1]] = float(row[2])
    return seconds


def text_of(seconds):
    return "".join(f"{test}\t{spent:.1f}\n" for test, spent in sorted(seconds.items()))


def append(file, seconds):
    """Tests that run side by side can share the file, because this is one write."""
    with open(file, "ab", buffering=0) as journal:
        journal.write(text_of(seconds).encode())


def write(file, seconds):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text_of(seconds))
