"""Compiles each of our own sources separately, without generating code, to check that it includes
what it uses. A build with FAULTLINE_UNITY would not notice a missing include, because another
source may provide it. This also gives the warnings that such a build leaves out."""

import argparse
import dataclasses
import pathlib
import subprocess
import sys

import source_check


def alone(unit):
    """A unit for each source in `unit`."""
    command = [
        word
        for word in unit.command
        if not word.startswith(("-Wno-", "-fsanitize", "-fno-sanitize"))
    ]
    return [
        dataclasses.replace(unit, file=source, sources=[source], command=command)
        for source in unit.sources
    ]


def check(unit):
    run = subprocess.run(
        [*unit.command, "-Werror", "-fsyntax-only", str(unit.file)],
        cwd=unit.directory,
        capture_output=True,
        text=True,
        check=False,
    )
    return run.returncode == 0, run.stderr


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--build", type=pathlib.Path, required=True, help="a configured build folder"
    )
    parser.add_argument("--jobs", type=int, default=2)
    options = parser.parse_args()
    units = [
        single for unit in source_check.units(options.build.resolve()) for single in alone(unit)
    ]
    version = (
        subprocess.run([units[0].command[0], "--version"], check=True, capture_output=True).stdout
        if units
        else b""
    )
    return 0 if source_check.check_all("alone", units, version, check, options.jobs) else 1


if __name__ == "__main__":
    sys.exit(main())
