"""Runs clang-tidy over our own sources. clang-tidy spends most of its time in library headers, so
several sources that are compiled together cost little more than one."""

import argparse
import pathlib
import subprocess
import sys

import source_check

TIDY = "clang-tidy-22"


def check(unit):
    # A unit of several sources includes them, which is what that one check looks for.
    together = ["--checks=-bugprone-suspicious-include"] if unit.file not in unit.sources else []
    run = subprocess.run(
        [TIDY, "--quiet", *together, str(unit.file), "--", *unit.command[1:]],
        cwd=unit.directory,
        capture_output=True,
        text=True,
        check=False,
    )
    return run.returncode == 0, run.stdout or run.stderr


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
    version = subprocess.run([TIDY, "--version"], check=True, capture_output=True).stdout
    salt = version + (source_check.ROOT / ".clang-tidy").read_bytes()
    units = list(source_check.units(options.build.resolve()))
    return 0 if source_check.check_all("clang-tidy", units, salt, check, options.jobs) else 1


if __name__ == "__main__":
    sys.exit(main())
