"""Which lines and branches of the servers does a hunt reach? Prints a table, and writes
build/coverage/page/index.html.

The script hunts in each system, with a program that is instrumented for coverage (llvm-cov). The
exit status is 1 if a hunt has found something.
"""

import argparse
import collections
import json
import os
import shutil
import subprocess
import sys

from components import PATHS, component_of, sources
from overlay import ROOT

from bench.hunts import duration

BUILD = ROOT / "build/coverage"
PROGRAM = BUILD / "cli/faultline"
SHARES = {"kafka": 0.8, "zookeeper": 0.2}  # of the budget


def hunt(system, seconds, folder):
    """Each shard has one worker and counters of its own, so that no count is lost. Returns: the
    tallies."""
    shards, count = [], os.cpu_count()
    for shard in range(1, count + 1):
        # With %c the counters are a mapped file, so they are also kept of a worker that ends
        # without running its destructors.
        environment = os.environ | {"LLVM_PROFILE_FILE": f"{folder}/{system}-{shard}%c.profraw"}
        command = [
            PROGRAM,
            "hunt",
            "--system",
            system,
            "--shard",
            f"{shard}/{count}",
            "--jobs",
            "1",
            "--json",
            "--budget",
            f"{max(1, round(seconds))}s",
            "--out",
            folder / f"{system}-{shard}",
        ]
        shards.append(subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True))
    return [json.loads(shard.communicate()[0]) for shard in shards]


def cov(verb, profile, *words):
    command = [
        "llvm-cov-22",
        verb,
        PROGRAM,
        f"--instr-profile={profile}",
        *words,
        *(ROOT / path for path in sources()),
    ]
    return subprocess.check_output(command, cwd=BUILD, text=True)


def coverage_counts(profile):
    """Returns: for each component and for all, the lines and the branches that were reached and
    that exist."""
    counts = {name: collections.Counter() for name in (*PATHS, "all")}
    for file in json.loads(cov("export", profile, "--summary-only"))["data"][0]["files"]:
        for name in component_of(os.path.relpath(BUILD / file["filename"], ROOT)), "all":
            for kind in "lines", "branches":
                counts[name].update(
                    {
                        kind: file["summary"][kind]["count"],
                        f"{kind}_reached": file["summary"][kind]["covered"],
                    }
                )
    return counts


def main():
    parser = argparse.ArgumentParser(prog="./dev coverage", description=__doc__)
    parser.add_argument(
        "--budget", type=duration, default="10m", help="of the hunts together (10m)"
    )
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    folder, profile = BUILD / "hunts", BUILD / "hunts/all.profdata"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    tallies = [
        tally
        for system, share in SHARES.items()
        for tally in hunt(system, options.budget * share, folder)
    ]
    subprocess.check_call(
        ["llvm-profdata-22", "merge", "-sparse", "-o", profile, *folder.glob("*.profraw")]
    )
    cov(
        "show",
        profile,
        "--format=html",
        "--show-branches=count",
        "--show-directory-coverage",
        "--show-instantiations=false",
        f"--output-dir={BUILD / 'page'}",
        "--project-title=What a hunt reaches",
    )
    counts, runs, found = (
        coverage_counts(profile),
        sum(one["runs"] for one in tallies),
        sum(len(one["causes"]) for one in tallies),
    )
    if options.json:
        print(json.dumps({"runs": runs, "findings": found, "components": counts}, indent=2))
        return found > 0
    print(f"{'component':<14}{'lines':>24}{'branches':>24}")
    for name, count in counts.items():
        cells = (
            (
                f"{count[f'{kind}_reached']} of {count[kind]}, "
                f"{100 * count[f'{kind}_reached'] / count[kind]:.0f} %"
            )
            for kind in ("lines", "branches")
        )
        print(f"{name:<14}" + "".join(f"{cell:>24}" for cell in cells))
    print(f"\n{runs} runs, {found} findings: {folder}\nPage: {BUILD / 'page/index.html'}")
    return found > 0


if __name__ == "__main__":
    sys.exit(int(main()))
