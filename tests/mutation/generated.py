"""Measures what the hunt would miss. All generated mutants are built into one program, a hunt
without a mutant sorts them, and a sample is tried. tests/mutation/README.md has the method.

Results are saved, so the same command goes on where the last call ended.
`./dev mutants written` tries the individually written mutants.
"""

import argparse
import collections
import hashlib
import json
import os
import re
import sys
import time
import tomllib
from concurrent.futures import ThreadPoolExecutor

import instrumented
import recording
import results
import unit_tests
from components import PATHS, component_of
from overlay import HERE, ROOT

from bench.hunts import duration

SHARES = {"kafka": 0.65, "zookeeper": 0.15, "operations": 0.2}  # of the hunt without a mutant
SAMPLES = tomllib.loads((HERE / "samples.toml").read_text())


def sample_of(mutants, size, seed):
    """Half of a sample are guards and syncs. Within a half, each mutant is equally likely."""
    shuffled = sorted(
        mutants, key=lambda one: hashlib.sha256(f"{seed} {one.name}".encode()).digest()
    )
    subtle = [one for one in shuffled if one.operator in ("guard", "sync")]
    others = [one for one in shuffled if one.operator not in ("guard", "sync")]
    return subtle[: size - size // 2] + others[: size // 2]


def select(options, mutants):
    """Returns the mutants to try, and those that reports may show."""
    held_out = sample_of(mutants, SAMPLES["held_out"]["size"], SAMPLES["held_out"]["seed"])
    if options.held_out:
        return held_out, list(mutants)

    hidden = {(one.path, one.line) for one in held_out if SAMPLES["held_out"]["hidden"]}
    shown = [one for one in mutants if (one.path, one.line) not in hidden]
    if not options.only:
        within = [one for one in shown if options.component in (None, component_of(one.path))]
        return sample_of(within, options.sample, options.seed), shown
    matches = [one for one in shown if options.only.search(str(one))]
    if not matches:
        sys.exit(f"no mutant matches {options.only.pattern}: `--only . --list` prints all")
    return matches, shown


class Measurement:
    def __init__(self, options, numbers):
        self.options, self.numbers = options, numbers
        version = hashlib.sha256(instrumented.PROGRAM.read_bytes()).hexdigest()[:16]
        self.folder = ROOT / "build/mutation" / "-".join([version, *options.focus])
        limits = f"{options.runs}-runs" if options.runs else f"{options.hunt}s-{options.each}s"
        self.saved = self.folder / (limits + "-blind" * options.held_out)
        self.saved.mkdir(parents=True, exist_ok=True)
        self.runs, self.marks, self.deadline = [], b"", None

    def record(self, pool):
        focus = self.options.focus
        shares = {"kafka": 1} if focus else SHARES

        def runs_of(system):
            seconds, runs = self.options.hunt * shares[system], self.options.runs
            runs_max = runs and max(1, round(runs * shares[system]))
            return recording.record(self.folder, system, focus, seconds, runs_max)

        self.runs = sorted(sum(pool.map(runs_of, shares), []), key=lambda run: run.seconds)
        marks = 0
        for run in self.runs:
            marks |= int.from_bytes(run.marks, "little")
        self.marks = marks.to_bytes(instrumented.SITES_MAX, "little")
        self.deadline = time.monotonic() + self.options.budget

    def replay(self, number, runs):
        for count, run in enumerate(runs, 1):
            if failure := recording.replay(run, number):
                if recording.replay(run, 0):
                    raise RuntimeError(f"this run fails without a mutant:\n{run.scenario}")
                file = self.saved / f"{number}.toml"
                file.write_text(run.scenario)
                command = f"{instrumented.PROGRAM} run {file} --seed {run.seed}"
                return {
                    "outcome": "killed",
                    "by": failure,
                    "runs": count,
                    "replay": f"FAULTLINE_MUTANT={number} {command}",
                }
        return {"outcome": "not noticed", "runs": len(runs)}

    def hunt(self, number, systems, seconds):
        runs, variables = 0, {"FAULTLINE_MUTANT": str(number)}
        for system in systems:
            tally = recording.hunt(system, self.options.focus, seconds, variables)
            runs += tally["runs"]
            if tally["causes"]:
                return {"outcome": "killed", "by": tally["causes"][0]["rule"], "runs": runs}
        return {"outcome": "not noticed", "runs": runs}

    def try_mutant(self, mutant):
        """The code that both servers share gets half of the time in each. The operator's
        procedures are slow, and get only the code that nothing else reaches."""
        number = self.numbers[mutant]
        reaching = {run.system for run in self.runs if run.marks[number]}
        systems = sorted(reaching - {"operations"} or reaching)
        seconds = float("inf") if self.options.runs else self.options.each / len(systems)
        runs = [
            run
            for run in self.runs
            if run.system in systems
            and run.seconds <= seconds
            and run.marks[number] & recording.DIFFERENT
        ]
        if not runs:
            return {"outcome": "too rare", "runs": 0}
        return (
            self.hunt(number, systems, seconds)
            if self.options.held_out
            else self.replay(number, runs)
        )

    def result(self, mutant):
        mark, file = self.marks[self.numbers[mutant]], self.saved / f"{mutant.name}.json"
        if not mark & recording.DIFFERENT:
            return {"outcome": "never different" if mark else "not reached"}
        return json.loads(file.read_text()) if file.exists() else {"outcome": "not tried"}

    def measure(self, mutant):
        if self.result(mutant)["outcome"] != "not tried" or time.monotonic() > self.deadline:
            return
        result = self.try_mutant(mutant)
        draft = self.saved / f"{mutant.name}.draft"
        draft.write_text(json.dumps(result))
        draft.replace(draft.with_suffix(".json"))
        sys.stderr.write(f"{results.describe(result):<44} {mutant}\n")

    def test(self, mutant, tests):
        """Returns a unit test that kills a mutant which the hunt has left, or None."""
        number = self.numbers[mutant]
        if self.result(mutant)["outcome"] in ("killed", "not tried"):
            return None
        return unit_tests.first_failure(number, tests.get(number, []))


def pattern(text):
    try:
        return re.compile(text)
    except re.error as error:
        raise argparse.ArgumentTypeError(str(error)) from error


def parse_options():
    parser = argparse.ArgumentParser(prog="./dev mutants", description=__doc__)
    which = parser.add_mutually_exclusive_group()
    which.add_argument(
        "--sample", type=int, default=40, metavar="N", help="try N random mutants (40)"
    )
    which.add_argument(
        "--only", type=pattern, metavar="REGEX", help="try those whose line in --list matches"
    )
    which.add_argument(
        "--held-out", action="store_true", help="give each of the sample in samples.toml a hunt"
    )
    parser.add_argument("--component", choices=PATHS, help="draw the sample from this component")
    parser.add_argument(
        "--focus",
        action="append",
        default=[],
        metavar="PROFILE",
        help="hunt only in this built-in profile of the broker; may be repeated",
    )
    parser.add_argument("--seed", type=int, default=1, help="another seed is another sample (1)")
    parser.add_argument(
        "--hunt",
        type=duration,
        default="5m",
        help="processor time of the hunt without a mutant (5m)",
    )
    parser.add_argument(
        "--each", type=duration, default="1m", help="a mutant gets this much of that hunt (1m)"
    )
    parser.add_argument(
        "--runs",
        type=int,
        metavar="N",
        help="N runs in place of both times: the same on any machine",
    )
    parser.add_argument(
        "--no-tests", action="store_true", help="leave the mutants to the hunt alone"
    )
    parser.add_argument(
        "--budget", type=duration, default="2h", help="begin no mutant after this time (2h)"
    )
    parser.add_argument(
        "--jobs", type=int, default=os.cpu_count(), help="mutants at a time (one for each core)"
    )
    parser.add_argument("--list", action="store_true", help="only print the mutants to try")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    options = parser.parse_args()
    if options.component and (options.held_out or options.only):
        parser.error("--component is for a random sample: leave out --held-out and --only")
    if options.held_out and options.runs:
        parser.error("--held-out limits its hunts by time: leave out --runs")
    if options.sample < 0 or options.jobs < 1 or (options.runs or 0) < 0:
        parser.error("--sample, --runs and --jobs take a positive number")
    return options


def main():
    options, numbers = parse_options(), instrumented.all_mutants()
    sample, shown = select(options, numbers)
    if options.list:
        print("\n".join(map(str, sample)))
        return

    instrumented.build(numbers, () if options.no_tests else unit_tests.TARGETS)
    measurement = Measurement(options, numbers)
    pool = ThreadPoolExecutor(options.jobs)
    try:
        measurement.record(pool)
        list(pool.map(measurement.measure, sample))
        tests = {} if options.no_tests else unit_tests.firing_tests(measurement.folder, pool)
        failures = dict(zip(sample, pool.map(lambda one: measurement.test(one, tests), sample)))
    except KeyboardInterrupt:
        sys.exit("interrupted: the same command goes on from here")
    finally:
        pool.shutdown(cancel_futures=True)

    reasons = tomllib.loads((HERE / "harmless.toml").read_text())
    found = {
        mutant: measurement.result(mutant) | {"number": number}
        for mutant, number in numbers.items()
    }
    for mutant, result in found.items():
        if result["outcome"] in results.UNUSED and numbers[mutant] in tests:
            result["test"] = tests[numbers[mutant]][0][0]
        if failures.get(mutant):
            result["failed_test"] = failures[mutant]
        if result["outcome"] != "killed" and mutant.name in reasons:
            result["harmless"] = reasons[mutant.name]

    runs = collections.Counter(run.system for run in measurement.runs)
    report = results.Report(runs, found, sample, shown, not options.no_tests)
    page = report.write_pages(ROOT / "build/mutation/report")
    print(report.json() if options.json else f"{report.text()}\n\nBeside the source: {page}")


if __name__ == "__main__":
    main()
