"""Runs clang-tidy over our own sources. clang-tidy spends most of its time in library headers, so
several sources that are compiled together cost little more than one."""

import argparse
import functools
import pathlib
import re
import subprocess
import sys

import source_check

TIDY = "clang-tidy-22"


def check(only_sources, unit):
    # A unit of several sources includes them, which is what that one check looks for.
    together = ["--checks=-bugprone-suspicious-include"] if unit.file not in unit.sources else []
    if only_sources:
        names = "|".join(re.escape(str(one.relative_to(source_check.ROOT))) for one in unit.sources)
        together.append(f"--header-filter=({names})$".replace(r"\-", "-"))
    run = subprocess.run(
        [TIDY, "--quiet", *together, str(unit.file), "--", *unit.command[1:]],
        cwd=unit.directory,
        capture_output=True,
        text=True,
        check=False,
    )
    return run.returncode == 0, run.stdout or run.stderr


def check_all(units, jobs, only_sources=False):
    """With `only_sources`, what the units' sources include gets no findings."""
    version = subprocess.run([TIDY, "--version"], check=True, capture_output=True).stdout
    salt = version + (source_check.ROOT / ".clang-tidy").read_bytes() + bytes([only_sources])
    check_one = functools.partial(check, only_sources)
    return source_check.check_all("clang-tidy", units, salt, check_one, jobs)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--build",
        type=pathlib.Path,
        required=True,
        help="a configured build folder (clang's, for its flags)",
    )
    parser.add_argument("--jobs", type=int, default=2)
    options = parser.parse_args()
    units = list(source_check.units(options.build.resolve()))
    return 0 if check_all(units, options.jobs) else 1


if __name__ == "__main__":
    sys.exit(main())
