"""Gives each key of a scenario its limits, the real product's default and its named values, lets
each timer fire, takes each size to its limit, and checks that a correct cluster is never accused.

Most values come from `faultline run FILE --list-values`, so a new key joins by itself. A run must
be valid, be refused, or have a finding that harness/scenario/allowed_findings.toml allows for one
of its values. Exit status: 1 if any run has another result."""

import argparse
import collections
import concurrent.futures
import hashlib
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
from dataclasses import dataclass, replace

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from verdicts.sweep_cases import BASES, NOT_IDLE, sizes_of, timers_of  # noqa: E402

TABLE = tomllib.loads((HERE.parents[1] / "harness/scenario/allowed_findings.toml").read_text())
# A busy machine makes no run fail, and a blocked run still ends.
LIMITS = "timeout", "3000", "prlimit", "--cpu=300"
# The shares of the combinations with a size, and of those in which it is at its limit.
WITH_SIZE, AT_LIMIT = 1 / 4, 1 / 25
CLIENT_TABLES = "producer", "consumer", "admin", "group", "pipeline", "share_group"


@dataclass(frozen=True)
class Run:
    file: pathlib.Path
    settings: tuple  # Each is KEY=VALUE.
    seed: int

    def command(self, program):
        options = [word for setting in self.settings for word in ("--set", setting)]
        return [program, "run", os.path.relpath(self.file), "--seed", str(self.seed), *options]

    def faults_of_brokers(self):
        """Returns the faults of the file and of the settings whose target is no client."""
        scenario = tomllib.loads(self.file.read_text())
        faults = scenario.get("fault", [])
        for setting in self.settings:
            if not (match := re.fullmatch(r"fault(?:\[(\d+)\](?:\.(.+?))?)?=(.*)", setting)):
                continue
            index, key, text = match.groups()
            value = tomllib.loads(f"value = {text}")["value"]
            if index is None:
                faults = value
            elif key is None:
                faults[int(index)] = value
            else:
                faults[int(index)][key] = value
        clients = {client["name"] for table in CLIENT_TABLES for client in scenario.get(table, [])}
        return [it for it in faults if re.sub(r"-\d+$", "", it.get("node", "")) not in clients]


def is_listed(setting, values):
    return any(f".{setting}".endswith(f".{value}") for value in values)


def applies(row, settings):
    lists = (row[key] for key in ("values", "with") if key in row)
    return all(any(is_listed(setting, values) for setting in settings) for values in lists)


def may_set_clock_back(fault):
    """`by` is a time or a range. Without it the seed chooses the direction."""
    by = fault.get("by")
    return by is None or (by if isinstance(by, str) else by[0]).startswith("-")


def has_cause(row, run, injected):
    """`injected` counts the faults of the run by their kind."""
    return "after" not in row or any(
        fault["kind"] in row["after"]
        and injected.get(fault["kind"], 0) > 0
        and (not row.get("sets_clock_back") or may_set_clock_back(fault))
        for fault in run.faults_of_brokers()
    )


def allows(row, finding, run, injected):
    return (
        finding["anomaly"] in row["findings"]
        and row.get("text", "") in finding["text"]
        and applies(row, run.settings)
        and has_cause(row, run, injected)
    )


@dataclass(frozen=True)
class Values:
    """The values of one base. Each is a tuple of settings."""

    keys: list
    timers: list
    sizes: list
    limits: list

    def all(self):
        return [*self.keys, *self.timers, *self.sizes, *self.limits]


def run_of(name, values, seed):
    base = BASES[name]
    return Run(base.file, (*base.changes, *(one for value in values for one in value)), seed)


def values_of(program, name, only=""):
    base = BASES[name]
    command = [*run_of(name, [], 1).command(program), "--list-values"]
    printed = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    listed = dict.fromkeys(printed.splitlines())
    keys = [(it,) for it in listed if not any(applies(row, [it]) for row in TABLE["too_large"])]
    if base.is_idle:
        lists = [it for it in keys if not NOT_IDLE.search(it[0])], timers_of(base, listed), [], []
    else:
        lists = keys, [], sizes_of(base, at_limit=False), sizes_of(base, at_limit=True)
    return Values(*([it for it in own if only in " ".join(it)] for own in lists))


def class_of(run, status, output):
    """Returns the class of the run's result, and for a wrong one also what is wrong."""
    if status == 2:
        return "refused", ""
    try:
        (seed,) = json.loads(output)["scenarios"][0]["seeds"]
    except ValueError:
        return "WRONG", f"status {status} without a result"
    if "crash" in seed:
        return "WRONG", f"crash: {seed['crash']}"

    for finding in seed["findings"]:
        is_allowed = any(allows(row, finding, run, seed["ordered"]) for row in TABLE["allowed"])
        if finding["anomaly"] != "vacuous" and not is_allowed:
            return "WRONG", f"{finding['anomaly']}: {finding['text']}"
    if seed["verdict"] == "tested nothing":
        return "tested nothing", ""
    if seed["findings"]:
        return "allowed finding", ""
    return "valid" if status == 0 else "valid, but a part did not happen", ""


def result_of(program, run):
    """Returns what class_of() does, and the processor seconds of the run."""
    # The run of a folder explains no failure and no loss, which would take ten times as long.
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile() as output:
        shutil.copy(run.file, folder)
        command = [*LIMITS, *replace(run, file=folder).command(program), "--jobs=1", "--json"]
        child = subprocess.Popen(command, stdout=output, stderr=subprocess.DEVNULL)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        output.seek(0)
        return *class_of(run, child.returncode, output.read()), usage.ru_utime + usage.ru_stime


def runs_alone(values):
    """Each case of a sweep is a list of runs, of which the first that is accepted counts."""
    return [[run_of(name, [value], 1)] for name, own in values.items() for value in own]


def draw_combination(values, name, has_size, choices):
    own = values[name]
    drawn = choices.sample(own.all() if not own.keys else own.keys, choices.randint(1, 2))
    sizes = own.limits if choices.random() < AT_LIMIT else own.sizes
    drawn.insert(0, choices.choice(own.timers or (has_size and sizes) or own.keys or own.all()))
    if not own.timers and choices.random() < 0.25:
        drawn.append(("fault=[]",))
    return run_of(name, drawn, choices.randrange(1, 2**31))


def runs_combined(values, count, seed):
    """A combination that is refused is drawn again. Each has its own random numbers, so a longer
    sweep begins with the combinations of a shorter one."""
    names = [name for name, own in sorted(values.items()) if len(own.keys or own.all()) > 1]
    weights = [1 if BASES[name].is_idle else 2 for name in names]
    for index in range(count):
        choices = random.Random(f"{seed}/{index}")
        (name,) = choices.choices(names, weights)
        has_size = choices.random() < WITH_SIZE
        yield [draw_combination(values, name, has_size, choices) for _ in range(20)]


def id_of(case):
    run = case[0]
    return hashlib.sha256(repr((run.file.name, run.settings, run.seed)).encode()).hexdigest()[:16]


def play(program, case):
    seconds = 0
    for run in case:
        result, what, spent = result_of(program, run)
        seconds += spent
        if result != "refused":
            break
    command = shlex.join(run.command(program))
    return {
        "id": id_of(case),
        "result": result,
        "what": what,
        "seconds": round(seconds, 2),
        "command": command,
    }


def sweep(program, cases, jobs, log=None):
    """Prints a line for each wrong result, with its command. Returns how many runs each class has,
    and their processor seconds. The file `log` gets every result. What it has is not rerun."""
    earlier = log.read_text().splitlines() if log and log.exists() else []
    known = {line["id"]: line for line in map(json.loads, earlier)}

    def look_up_or_play(case):
        if id_of(case) in known:
            return known[id_of(case)]
        line = play(program, case)
        if log:
            with log.open("a") as file:
                file.write(json.dumps(line) + "\n")
        return line

    totals, seconds = collections.Counter(), 0
    pool = concurrent.futures.ThreadPoolExecutor(jobs)
    try:
        for line in pool.map(look_up_or_play, cases):
            totals[line["result"]] += 1
            seconds += line["seconds"]
            if line["what"]:
                print(f"WRONG {' '.join(line['what'].split())} | {line['command']}", flush=True)
            if totals.total() % 200 == 0:
                print(f"progress: {totals.total()} of {len(cases)} runs", file=sys.stderr)
    finally:
        pool.shutdown(cancel_futures=True)
    return totals, seconds


def main():
    kinds = "keys", "timers", "sizes", "limits"
    parser = argparse.ArgumentParser(prog="./dev sweep", description=__doc__)
    parser.add_argument("--program", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--base", action="append", choices=BASES, help="default: all")
    parser.add_argument("--only", default="", metavar="TEXT", help="only the values with this text")
    parser.add_argument(
        "--kind", action="append", choices=kinds, help="run only these values alone; default: all"
    )
    parser.add_argument(
        "--combinations", type=int, metavar="N", help="default: each value alone, and none of these"
    )
    parser.add_argument("--seed", type=int, default=random.randrange(2**31), help="default: random")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)))
    parser.add_argument(
        "--log",
        type=pathlib.Path,
        metavar="FILE",
        help="add each result; a sweep with the same seed goes on from it",
    )
    options = parser.parse_args()

    values = {
        name: values_of(options.program, name, options.only) for name in options.base or BASES
    }
    if options.combinations:
        print(f"--seed {options.seed}")
        cases = list(runs_combined(values, options.combinations, options.seed))
    else:
        cases = runs_alone(
            {
                name: [it for kind in options.kind or kinds for it in getattr(own, kind)]
                for name, own in values.items()
            }
        )
    totals, seconds = sweep(options.program, cases, options.jobs, options.log)
    classes = ", ".join(f"{n} {name}" for name, n in totals.most_common())
    print(f"{totals.total()} runs in {seconds:.0f} processor seconds: {classes}")
    return 1 if totals["WRONG"] else 0


if __name__ == "__main__":
    sys.exit(main())
