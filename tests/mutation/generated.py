"""What share of mechanically sampled mutants does the simulator alone kill? README.md describes the
method.

One build holds the whole sample. The result of each mutant is saved, and the same command goes on
where the last call ended.
"""

import argparse
import collections
import hashlib
import json
import os
import random
import re
import shutil
import subprocess
import sys
import time
import tomllib
from concurrent.futures import ThreadPoolExecutor

from components import PATHS, component_of, sources, systems_of
from operators import mutants_of, with_mutants
from overlay import COPY, HERE, ROOT, copy_with

from bench.hunts import duration

PROGRAM = COPY / "build" / os.environ.get("FAULTLINE_PRESET", "release") / "cli/faultline"
FAULT_FREE_SEEDS = "1..20"  # a run plays only some of the conformance scripts
FAULT_FREE_SECONDS_MAX = 120  # then a server is in an endless loop
OUTCOMES = ("fault-free", "killed", "equivalent", "not reached", "not noticed")


def sample_mutants(count, seed):
    """Each mutant is equally likely. One that shares a name or a line with an earlier one is passed
    over."""
    everything = [
        mutant for path in sources() for mutant in mutants_of(path, (ROOT / path).read_text())
    ]
    everything.sort(key=lambda mutant: random.Random(f"{seed} {mutant.name}").random())
    name_counts = collections.Counter(mutant.name for mutant in everything)
    sample = []
    for mutant in everything:
        overlaps = any(
            one.path == mutant.path and one.begin <= mutant.end and mutant.begin <= one.end
            for one in sample
        )
        if len(sample) < count and name_counts[mutant.name] == 1 and not overlaps:
            sample.append(mutant)
    return sample, len(everything)


def build(sample):
    """Returns: the mutants that compile."""
    while True:
        copy_with(
            {
                path: with_mutants(
                    (ROOT / path).read_text(), [one for one in sample if one.path == path]
                )
                for path in {one.path for one in sample}
            }
        )
        print(f"building {len(sample)} mutants", file=sys.stderr)
        built = subprocess.run(
            [COPY / "dev", "build"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        if built.returncode == 0:
            return sample
        errors = re.findall(r"(\S+):(\d+):\d+: error", built.stdout)
        broken = [
            one
            for one in sample
            for file, line in errors
            if file.endswith(one.path) and 0 <= int(line) - one.line <= one.original.count("\n")
        ]
        if not broken:
            sys.exit(built.stdout)
        print(
            "\n".join(f"does not compile: {describe(one)}" for one in set(broken)), file=sys.stderr
        )
        sample = [one for one in sample if one not in broken]


def describe(mutant):
    return f"{mutant.name}  {mutant.path}:{mutant.line}  {mutant.operator}: {mutant.code[:100]}"


class Measurement:
    def __init__(self, options):
        self.options = options
        self.deadline = time.monotonic() + options.budget
        # The library of the page holds the commit, which also changes with the documentation.
        libraries = sorted(
            file
            for file in PROGRAM.parents[1].rglob("libfaultline_*.a")
            if file.stem != "libfaultline_html"
        )
        version = hashlib.sha256(b"".join(file.read_bytes() for file in libraries)).hexdigest()[:16]
        self.folder = ROOT / "build/generated-mutants" / f"{version}-{options.each}s"
        self.folder.mkdir(parents=True, exist_ok=True)

    def result(self, mutant):
        file = self.folder / f"{mutant.name}.json"
        return json.loads(file.read_text()) if file.exists() else None

    def call(self, variables, *words, timeout=None):
        ran = subprocess.run(
            [PROGRAM, *map(str, words), "--jobs", "1", "--json"],
            env=os.environ | variables,
            capture_output=True,
            text=True,
            timeout=timeout,
        )
        if not ran.stdout or ran.returncode in (2, 130):
            raise RuntimeError(
                f"{variables}: `{words[0]}` ended with status {ran.returncode}: {ran.stderr}"
            )
        return json.loads(ran.stdout)

    def fails_without_faults(self, mutant, system, profile):
        folder = "" if system == "kafka" else f"{system}/"
        scenario = folder + (profile if profile == "random" else f"hunt/{profile}")
        try:
            told = self.call(
                {"FAULTLINE_MUTANT": mutant.name},
                "run",
                scenario,
                "--seeds",
                FAULT_FREE_SEEDS,
                "--no-shrink",
                "--set",
                "fault=[]",
                "--set",
                "chaos={}",
                "--set",
                "buggify=false",
                *(["--set", "liveness.core=all"] * (not folder)),
                timeout=FAULT_FREE_SECONDS_MAX,
            )
        except subprocess.TimeoutExpired:
            return True
        return any(seed["verdict"] not in ("valid", "tested nothing") for seed in told["seeds"])

    def hunt_once(self, variables, system, seconds, out):
        tally = self.call(
            variables,
            "hunt",
            "--system",
            system,
            "--first",
            "--no-reports",
            "--out",
            out,
            "--budget",
            f"{seconds}s",
        )
        shutil.rmtree(out)
        return tally

    def find_reached(self, system):
        """A hunt makes the same runs with a mutant as without it, until it reaches its line. So
        this one stands for those."""
        reached, done = self.folder / f"reached-in-{system}", self.folder / f"{system}.done"
        if done.exists():
            return
        reached.mkdir(exist_ok=True)
        tally = self.hunt_once(
            {"FAULTLINE_MUTANTS_REACHED": str(reached)},
            system,
            self.options.each,
            self.folder / system,
        )
        if tally["causes"]:
            sys.exit(
                f"a hunt without a mutant has found something: {tally['causes'][0]['sentence']}"
            )
        done.touch()

    def hunt(self, mutant):
        systems = systems_of(component_of(mutant.path))
        systems = [
            one for one in systems if (self.folder / f"reached-in-{one}" / mutant.name).exists()
        ]
        result = {"outcome": "not noticed" if systems else "not reached", "runs": 0, "seconds": 0}
        for system in systems:
            seconds = max(1, self.options.each // len(systems))
            tally = self.hunt_once(
                {"FAULTLINE_MUTANT": mutant.name}, system, seconds, self.folder / mutant.name
            )
            result.update(
                runs=result["runs"] + tally["runs"], seconds=result["seconds"] + tally["seconds"]
            )
            if tally["causes"]:
                cause = tally["causes"][0]
                outcome = (
                    "fault-free"
                    if self.fails_without_faults(mutant, system, cause["profile"])
                    else "killed"
                )
                return result | {
                    "outcome": outcome,
                    "by": "{rule} in {profile}".format(**cause),
                    "strategy": cause["strategy"],
                }
        return result

    def measure(self, mutant):
        if self.result(mutant) or time.monotonic() > self.deadline:
            return
        result = self.hunt(mutant)
        draft = self.folder / f"{mutant.name}.draft"
        draft.write_text(json.dumps(result))
        draft.replace(draft.with_suffix(".json"))
        print(
            f"{result['outcome']:<12}{result['seconds']:4.0f} s  {describe(mutant)}",
            file=sys.stderr,
        )


def table(results):
    """Returns: for each component and for all, the number of mutants with each outcome."""
    counts = {name: collections.Counter() for name in (*PATHS, "all")}
    for mutant, result in results.items():
        for name in component_of(mutant.path), "all":
            counts[name][result["outcome"]] += 1
    return counts


def print_results(results, missing):
    print(
        f"{'component':<14}{'fail without a fault':>21}"
        + "".join(f"{one:>13}" for one in OUTCOMES[1:])
        + "   share killed"
    )
    for name, count in table(results).items():
        open_ones = count["killed"] + count["not reached"] + count["not noticed"]
        share = f"{100 * count['killed'] / open_ones:.0f} %" if open_ones else "-"
        print(
            f"{name:<14}{count['fault-free']:>21}"
            + "".join(f"{count[one]:>13}" for one in OUTCOMES[1:])
            + f"{share:>15}"
        )
    print("\nThe share is that of the mutants which need a fault and are not equivalent.")
    kills = collections.Counter(
        result["strategy"] for result in results.values() if result["outcome"] == "killed"
    )
    print(
        "Killed by strategy: " + ", ".join(f"{name} {count}" for name, count in kills.most_common())
    )
    for outcome in OUTCOMES[2:]:
        lines = [
            describe(mutant) + (f"\n{'':12}{result['reason']}" if "reason" in result else "")
            for mutant, result in results.items()
            if result["outcome"] == outcome
        ]
        if lines:
            print(f"\n{outcome}:\n  " + "\n  ".join(sorted(lines, key=lambda line: line[10:])))
    if missing:
        print(f"\n{missing} mutants have not been hunted yet: the same command goes on")


def main():
    parser = argparse.ArgumentParser(prog="./dev mutants", description=__doc__)
    parser.add_argument(
        "--generated", type=int, required=True, metavar="N", help="the size of the sample"
    )
    parser.add_argument("--seed", type=int, default=1, help="another seed is another sample (1)")
    parser.add_argument(
        "--each", type=duration, default="1m", help="the hunt for one mutant, on one core (1m)"
    )
    parser.add_argument(
        "--budget", type=duration, default="2h", help="of this call, without the build (2h)"
    )
    parser.add_argument(
        "--jobs", type=int, default=os.cpu_count(), help="mutants at a time (one for each core)"
    )
    parser.add_argument("--list", action="store_true", help="only print the sample")
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    sample, population = sample_mutants(options.generated, options.seed)
    print(f"{len(sample)} of {population} possible mutants", file=sys.stderr)
    if options.list:
        print("\n".join(map(describe, sample)))
        return
    sample = build(sample)
    measurement = Measurement(options)
    with ThreadPoolExecutor(options.jobs) as pool:
        try:
            list(pool.map(measurement.find_reached, ("kafka", "zookeeper")))
            list(pool.map(measurement.measure, sample))
        except KeyboardInterrupt:
            pool.shutdown(cancel_futures=True)
    reasons = tomllib.loads((HERE / "equivalent.toml").read_text())
    results = {mutant: result for mutant in sample if (result := measurement.result(mutant))}
    for mutant, result in results.items():
        if mutant.name in reasons and result["outcome"].startswith("not"):
            result.update(outcome="equivalent", reason=reasons[mutant.name])
    if options.json:
        mutants = {
            one.name: {
                "path": one.path,
                "line": one.line,
                "operator": one.operator,
                "code": one.code,
            }
            | result
            for one, result in results.items()
        }
        print(json.dumps({"components": table(results), "mutants": mutants}, indent=2))
    else:
        print_results(results, len(sample) - len(results))


if __name__ == "__main__":
    main()
