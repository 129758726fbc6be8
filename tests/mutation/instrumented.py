"""Builds one program with all generated mutants, in a copy of the tree."""

import os
import subprocess
import sys

from components import sources
from operators import mutants_of, with_mutants
from overlay import ROOT, copy_with

COPY = ROOT / "build/mutants"
PRESET = os.environ.get("FAULTLINE_PRESET", "release")
BUILD = COPY / "build" / PRESET
PROGRAM = BUILD / "cli/faultline"
SITES_MAX = 16384  # as in sites.h

# The copy's hunt saves each run as a scenario, with the marks that the run has left.
RUNNER = "harness/hunt/runner.cc"
END_OF_RUN = "outcome.events = result.events;"
SAVE_RUN = (
    'mutation::save_marks("# " + std::to_string(result.seed) + "\\n" + '
    "write_scenario(result.sampled));"
)


def all_mutants():
    """Returns the number of each mutant in the program."""
    mutants = [one for path in sources() for one in mutants_of(path, (ROOT / path).read_text())]
    assert len(mutants) < SITES_MAX
    return {mutant: number for number, mutant in enumerate(mutants, 1)}


def mutated_sources(numbers):
    texts = {
        path: with_mutants(
            (ROOT / path).read_text(), {one: n for one, n in numbers.items() if one.path == path}
        )
        for path in sources()
    }
    runner = (ROOT / RUNNER).read_text()
    assert runner.count(END_OF_RUN) == 1, f"{RUNNER} has changed: adjust END_OF_RUN"
    include = '#include "harness/scenario/scenario_file.h"\n'
    return texts | {RUNNER: include + runner.replace(END_OF_RUN, END_OF_RUN + SAVE_RUN)}


def build(numbers, targets=()):
    copy_with(COPY, mutated_sources(numbers), "sites.h")
    print(f"building {len(numbers)} mutants into one program", file=sys.stderr)
    if subprocess.call([COPY / "dev", "build", PRESET, "faultline", *targets]) != 0:
        sys.exit("the copy does not compile: if the tree does, correct tests/mutation/operators.py")
