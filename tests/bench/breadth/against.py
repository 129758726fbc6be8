"""Measures three ratios in one run, for this build and for another one: the runs of the default
hunt in a processor second, the cost of idle partitions, and the cost of unknown outcomes."""

import argparse
import itertools
import json
import random
import re
import shutil
import sys
import tempfile
from pathlib import Path

from bench.breadth import growth, histories, meter
from bench.breadth.stage import last_words
from bench.versus.clusters import Failed

BUSY_PARTITIONS = 10
HUNT_ROUNDS, WORKLOAD_ROUNDS = 3, 2


class Goals:
    def __init__(self, options, folder):
        self.options, self.folder = options, folder

    def scaled(self, size):
        return max(1, round(size * self.options.scale))

    def seconds_of(self, program, words, shows):
        cost, output = meter.measure([program, *words], self.folder, self.options.limit)
        if not re.search(shows, output):
            raise Failed(f"no match of '{shows}': {last_words(output)}")
        return cost.seconds

    def hunt_rates(self, programs):
        """The programs take turns, so that a change of the machine's speed hits both."""
        runs, seconds = self.scaled(64), [0.0] * len(programs)
        for turn, (index, program) in itertools.product(range(HUNT_ROUNDS), enumerate(programs)):
            shutil.rmtree(self.folder / "hunt", ignore_errors=True)  # A corpus changes a hunt.
            words = "hunt", "--runs", runs, "--seed", self.options.seed + turn, "--jobs", 1
            seconds[index] += self.seconds_of(program, words, rf"\b{runs} runs?\b")
        return [HUNT_ROUNDS * runs / one for one in seconds]

    def workload_seconds(self, program, idle):
        """The difference of two durations leaves out the start and the final checks."""
        topics = f'{{ name = "busy", partitions = {BUSY_PARTITIONS} }}'
        if idle:
            topics += f', {{ name = "idle", partitions = {idle} }}'
        (self.folder / "idle.toml").write_text(
            f"cluster.brokers = 3\ntopic = [{topics}]\n"
            'producer = [{ name = "writer", topics = ["busy"] }]\n'
            'consumer = [{ name = "reader", topics = ["busy"] }]\n'
        )
        words = "run", "idle.toml", "--jobs", 1, "--no-shrink", "--seed", self.options.seed
        durations = [f"--set=duration={seconds}s" for seconds in (2, 2 + max(5, self.scaled(300)))]
        # A difference magnifies noise, so the least of several runs counts.
        rounds = [
            [self.seconds_of(program, (*words, one), "(?m)^valid") for one in durations]
            for _ in range(WORKLOAD_ROUNDS)
        ]
        short, long = map(min, zip(*rounds, strict=True))
        if long <= short:
            raise Failed("the longer run was not dearer; the machine is too busy")
        return long - short

    def idle_ratio(self, program):
        beside_idle = self.workload_seconds(program, self.scaled(1000 - BUSY_PARTITIONS))
        return beside_idle / self.workload_seconds(program, 0)

    def queue_seconds(self, program, unknown_share):
        numbers = random.Random(self.options.seed)
        operations = list(itertools.islice(histories.queue(numbers, 1), self.scaled(100_000)))
        events = histories.events(numbers, operations, 5, unknown_share)
        histories.write_lines(self.folder / "queue.jsonl", events)
        return self.seconds_of(program, ("check", "--model=queue", "queue.jsonl"), r": valid\b")

    def unknown_ratio(self, program):
        return self.queue_seconds(program, 1 / 3) / self.queue_seconds(program, 0)


def value_or_error(function, *arguments):
    try:
        return function(*arguments)
    except Failed as failure:
        return str(failure)


def measure(goals, programs):
    """Yields the name, the goal, and the value or the error for each program."""
    rates = value_or_error(goals.hunt_rates, programs)
    yield (
        "runs of the default hunt in a processor second",
        "at least 2; in full builds 1.5",
        [rates] * 2 if isinstance(rates, str) else [rate / rates[1] for rate in rates],
    )
    partitions = BUSY_PARTITIONS + goals.scaled(1000 - BUSY_PARTITIONS)
    yield (
        f"{partitions} partitions, against the {BUSY_PARTITIONS} busy ones alone",
        "at most 2",
        [value_or_error(goals.idle_ratio, program) for program in programs],
    )
    yield (
        f"a queue of {goals.scaled(100_000)} operations, a third unknown against none",
        "at most 3",
        [value_or_error(goals.unknown_ratio, program) for program in programs],
    )


def main():
    parser = argparse.ArgumentParser(prog="./dev bench against", description=__doc__)
    parser.add_argument("other", type=Path, metavar="PROGRAM", help="built in the same way")
    parser.add_argument("--program", type=Path, required=True, help="default: the full build")
    parser.add_argument("--seed", type=int, default=1, help="of all inputs; default: 1")
    parser.add_argument("--scale", type=float, default=1, help="multiplies all sizes")
    parser.add_argument(
        "--limit", type=int, default=120, help="processor seconds of one process; default: 120"
    )
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    programs = [options.program.resolve(), options.other.resolve()]
    for program in programs:
        if not shutil.which(program):
            parser.error(f"{program} is not a program")

    with tempfile.TemporaryDirectory(prefix="faultline-against-") as folder:
        rows = list(measure(Goals(options, Path(folder)), programs))
    if options.json:
        keys = "ratio", "goal", "this", "other"
        named = [dict(zip(keys, (*row[:2], *row[2]), strict=True)) for row in rows]
        print(json.dumps(named, indent=2))
    else:
        cells = [
            (name, goal, *("failed" if isinstance(one, str) else f"{one:.2f}" for one in values))
            for name, goal, values in rows
        ]
        print(growth.columns([("ratio", "goal", "this build", "the other"), *cells]))
        for name, _, values in rows:
            for program, value in zip(programs, values, strict=True):
                if isinstance(value, str):
                    print(f"\n{name}, {program}: {value}")
    return int(any(isinstance(values[0], str) for _, _, values in rows))


if __name__ == "__main__":
    sys.exit(main())
