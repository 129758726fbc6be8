"""Measures how long a blind hunt takes to find a planted mistake: `./dev bench hunt` for known
bugs, `./dev mutants written` for mutants.

Every mistake gets a short hunt first. Mistakes that were not found get longer hunts, which continue
from their corpus, so that the table means something whenever the budget ends. Results are saved
after each hunt, and stay valid for as long as the libraries are the same.
"""

import argparse
import hashlib
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import time
import tomllib

MUTANTS = pathlib.Path(__file__).resolve().parents[1] / "mutation/mutants.toml"
STRATEGIES = ["mixed", "random", "swarm", "novelty"]
FIRST_SECONDS = 4
# The unit tests of the two servers.
TEST_PROGRAMS = (
    "test_replication",
    "test_controller",
    "test_zookeeper",
    "test_raft",
    "test_broker",
    "test_quorum_node",
    "test_lib",
)


def duration(text):
    if not re.fullmatch(r"(\d+[smh])+", text):
        raise argparse.ArgumentTypeError("expected a time such as 90s, 10m or 2h")
    return sum(
        int(count) * {"s": 1, "m": 60, "h": 3600}[unit]
        for count, unit in re.findall(r"(\d+)(.)", text)
    )


class Bench:
    def __init__(self, options):
        self.options = options
        self.deadline = time.monotonic() + options.budget
        self.program = options.build / "cli/faultline"
        # The library of the page holds the commit, which also changes with the documentation.
        libraries = sorted(
            file
            for file in options.build.rglob("libfaultline_*.a")
            if file.stem != "libfaultline_html"
        )
        version = hashlib.sha256(b"".join(file.read_bytes() for file in libraries)).hexdigest()[:16]
        self.folder = options.build / f"{options.kind}-hunts" / version
        if options.fresh or not self.folder.exists():
            shutil.rmtree(self.folder.parent, ignore_errors=True)
            self.folder.mkdir(parents=True)
        self.file = self.folder / "results.json"
        self.results = json.loads(self.file.read_text()) if self.file.exists() else {}
        if options.kind == "bug":
            names = [
                one["bug"]
                for one in json.loads(
                    subprocess.check_output([self.program, "known-bugs", "--list", "--json"])
                )
            ]
        else:
            self.areas = {
                name: area
                for area, names in tomllib.loads(MUTANTS.read_text()).items()
                for name in names
            }
            names = self.areas
        self.names = [name for name in names if re.search(options.only, name)]
        self.strategies = options.strategy or (
            STRATEGIES if options.kind == "bug" else STRATEGIES[:1]
        )

    def cell(self, name, strategy):
        return self.results.setdefault(name, {}).setdefault(
            strategy, {"runs": 0, "seconds": 0, "hunts": 0, "found": None}
        )

    def left(self):
        return self.deadline - time.monotonic()

    def note(self, name, strategy):
        draft = self.file.with_suffix(".draft")
        draft.write_text(json.dumps(self.results))
        draft.replace(self.file)
        print(
            f"{name}, {strategy}: {self.cell(name, strategy)['found'] or 'not yet'}",
            file=sys.stderr,
        )

    def hunt(self, name, strategy):
        cell = self.cell(name, strategy)
        seconds = min(
            max(FIRST_SECONDS, cell["seconds"]), self.options.each - cell["seconds"], self.left()
        )
        out = self.folder / f"{name}-{strategy}"
        arguments, environment = (
            (["--bug", name], {})
            if self.options.kind == "bug"
            else ([], {"FAULTLINE_MUTANT": name})
        )
        if environment and self.areas[name] == "zookeeper":
            arguments = ["--system", "zookeeper"]
        ran = subprocess.run(
            [
                self.program,
                "hunt",
                *arguments,
                "--strategy",
                strategy,
                "--first",
                "--no-reports",
                "--json",
                "--seed",
                str(cell["hunts"] + 1),
                "--out",
                out,
                "--budget",
                f"{max(1, round(seconds))}s",
            ],
            env=os.environ | environment,
            capture_output=True,
            text=True,
        )
        if ran.returncode not in (0, 1, 6):
            sys.exit(f"the hunt for {name} ended with status {ran.returncode}:\n{ran.stderr}")
        tally = json.loads(ran.stdout)
        cell.update(
            runs=cell["runs"] + tally["runs"],
            seconds=cell["seconds"] + tally["seconds"],
            hunts=cell["hunts"] + 1,
        )
        if tally["causes"]:
            cell["found"] = "{rule} in {profile}".format(**tally["causes"][0])
            shutil.rmtree(out)
        self.note(name, strategy)

    def run_test(self, test, environment):
        program = next((self.options.build / "tests").rglob(test))
        return subprocess.run(
            [program, "--abort"],
            cwd=program.parent,
            env=os.environ | environment,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=max(1, self.left()),
        )

    def test(self, name, strategy):
        cell = self.cell(name, strategy)
        for test in TEST_PROGRAMS:
            if self.run_test(test, {"FAULTLINE_MUTANT": name}).returncode == 0:
                continue
            # A test that fails without the mutant, too, has found nothing.
            passes = self.folder / f"{test}.passes"
            if not passes.exists() and self.run_test(test, {}).returncode != 0:
                sys.exit(f"{test} fails without a mutant")
            passes.touch()
            cell["found"] = test
            break
        cell["tested"] = True
        self.note(name, strategy)

    def run(self):
        while self.left() > 0:
            cells = [
                (name, strategy, self.cell(name, strategy))
                for strategy in self.strategies
                for name in self.names
            ]
            waiting = [
                one
                for one in cells
                if not one[2]["found"] and one[2]["seconds"] < self.options.each
            ]
            if not waiting:
                return
            name, strategy, cell = min(waiting, key=lambda one: one[2]["seconds"])
            self.hunt(name, strategy)
            if self.options.kind == "mutant" and not (
                self.options.no_tests or cell["found"] or cell.get("tested")
            ):
                self.test(name, strategy)

    def summary(self, strategy):
        cells = [self.cell(name, strategy) for name in self.names]
        found = [cell for cell in cells if cell["found"]]
        hunted = [cell["seconds"] for cell in found if not cell["found"].startswith("test_")]
        median = statistics.median(hunted + [float("inf")] * (len(cells) - len(hunted)))
        text = (
            f"{strategy}: {len(found)} of {len(cells)} found ({100 * len(found) // len(cells)} %), "
            f"{len(hunted)} by the hunt"
        )
        return text + (
            f"; median {median:.1f} s, slowest {max(hunted):.1f} s" if median < float("inf") else ""
        )

    def print(self):
        if self.options.json:
            print(
                json.dumps(
                    {
                        name: {one: self.cell(name, one) for one in self.strategies}
                        for name in self.names
                    },
                    indent=2,
                )
            )
            return
        print(
            f"{self.options.kind:<38}"
            + "".join(f"{strategy:>18}" for strategy in self.strategies)
            + "  found by"
        )
        for name in self.names:
            cells = [self.cell(name, strategy) for strategy in self.strategies]
            found = next((cell["found"] for cell in cells if cell["found"]), "NOT YET")
            print(
                f"{name:<38}" + "".join(f"{cell_text(cell):>18}" for cell in cells) + "  " + found
            )
        print(
            f"\nseeds and seconds until the first failure, on {os.cpu_count()} cores; >: none so "
            "far; -: not hunted yet"
        )
        print("\n".join(map(self.summary, self.strategies)))


def cell_text(cell):
    hunted = cell["found"] and not cell["found"].startswith("test_")
    return (
        f"{'' if hunted else '>'}{cell['runs']} {cell['seconds']:5.1f} s" if cell["hunts"] else "-"
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kind", choices=["bug", "mutant"])
    parser.add_argument(
        "--build",
        type=lambda path: pathlib.Path(path).resolve(),
        required=True,
        help="the build folder",
    )
    parser.add_argument(
        "--budget", type=duration, default="10m", help="of this call (10m); the next call goes on"
    )
    parser.add_argument(
        "--each",
        type=duration,
        help="for one mistake and strategy, over all calls (bugs 5m, mutants 10m)",
    )
    parser.add_argument("--only", default="", metavar="REGEX", help="mistakes whose names match")
    parser.add_argument("--strategy", action="append", choices=STRATEGIES)
    parser.add_argument(
        "--no-tests", action="store_true", help="leave the mutants to the hunt alone"
    )
    parser.add_argument("--fresh", action="store_true", help="forget earlier results")
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    options.each = options.each or (300 if options.kind == "bug" else 600)
    bench = Bench(options)
    if not bench.names:
        parser.error(f"no {options.kind} matches '{options.only}'")
    try:
        bench.run()
    except KeyboardInterrupt, subprocess.TimeoutExpired:
        print("stopped; the same command goes on", file=sys.stderr)
    bench.print()


if __name__ == "__main__":
    main()
