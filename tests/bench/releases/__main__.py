"""Hunts in the faulty releases of bugs.toml with the general profiles of examples/servers/kafka.

A bug counts if a finding has its evidence, and the scenario of that finding does not show the
evidence on the fixed release. That gets the same seed, and as many seeds as the hunt had made runs
of that profile. Each hunt and each check is saved, and the next call goes on after the last.
"""

import argparse
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
import tomllib

from processor_time import ProcessorTime

ROOT = pathlib.Path(__file__).resolve().parents[3]
EXAMPLES = ROOT / "examples/servers"
# The line that a hunt prints for each run.
RUN = re.compile(r" *\d+ s  (?P<profile>\S+), seed (?P<seed>\d+): (?:(?P<episodes>\d+) episode)?")


def shows(bug, report):
    """Returns whether the report in this folder has the evidence of the bug."""
    files = [report / "report.txt", report / "events.txt", *report.glob("logs/*")]
    text = "".join(one.read_text(errors="replace") for one in files if one.exists())
    if "evidence" in bug:
        return re.search(bug["evidence"], text) is not None
    verdict = report / "report.txt"
    has_rule = verdict.exists() and re.search(bug["rule"], verdict.read_text())
    return bool(has_rule and re.search(bug["needs"], text))


class Bench:
    def __init__(self, options):
        self.options = options
        self.saved = options.state / "state.json"
        self.state = json.loads(self.saved.read_text()) if self.saved.exists() else {}

    def remembered(self, key, compute):
        if key not in self.state:
            self.state[key] = compute()
            self.saved.write_text(json.dumps(self.state, indent=1))
        return self.state[key]

    def environment(self, release):
        return os.environ | {"KAFKA_VERSION": release, "FAULTLINE": str(self.options.program)}

    def fetch(self, release):
        command = [EXAMPLES / "with", "kafka", "true"]
        subprocess.run(command, env=self.environment(release), check=True, stdout=sys.stderr)

    def hunt(self, release, bugs):
        """Hunts until each of `bugs` has been seen, or the minutes are spent. Returns its runs."""
        self.fetch(release)
        folder = self.options.state / release
        shutil.rmtree(folder, ignore_errors=True)
        command = [EXAMPLES / "kafka/hunt", release, "--out", folder, "--budget", "24h"]
        command += ["--shrink-runs", "0", "--jobs", str(self.options.jobs)]
        process = subprocess.Popen(
            command,
            env=self.environment(release),
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        )
        clock = ProcessorTime(process.pid)
        minutes = 0
        runs = []

        def read():
            for line in process.stderr:
                if not line.startswith("progress"):
                    print(f"{release}: {line[:200].rstrip()}", file=sys.stderr, flush=True)
                if run := RUN.match(line):
                    runs.append(run.groupdict() | {"minutes": minutes})

        reader = threading.Thread(target=read)
        reader.start()
        try:
            reports = set()
            while process.poll() is None and (minutes := clock.minutes()) < self.options.minutes:
                time.sleep(0.25)
                written = {page.parent for page in folder.glob("*/report.html")}
                if written != reports and all(any(shows(b, r) for r in written) for b in bugs):
                    break
                reports = written
        finally:
            process.send_signal(signal.SIGINT)
            process.wait()
            reader.join()
        if not runs:
            sys.exit(f"the hunt in {release} has made no run")
        return {"minutes": minutes, "runs": runs}

    def is_in_fixed(self, bug, report, seed, seeds):
        self.fetch(bug["fixed"])
        # The scenario of a report names the jars that it has run on.
        text = (report / "scenario.toml").read_text()
        other = text.replace(f"kafka-{bug['faulty']}", f"kafka-{bug['fixed']}")
        assert other != text
        folder = self.options.state / f"{bug['ticket']}-fixed"
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        (folder / "fixed.toml").write_text(other)
        for one in range(seed, seed + seeds):
            command = [self.options.program, "run", folder / "fixed.toml", "--seed", str(one)]
            run = {"cwd": ROOT, "capture_output": True, "env": self.environment(bug["fixed"])}
            done = subprocess.run([*command, "--no-shrink"], **run)
            if done.returncode not in (0, 1, 3) or b"tested nothing" in done.stdout:
                sys.exit(f"{bug['fixed']} has not run:\n{(done.stdout + done.stderr).decode()}")
            # A line that a valid run prints too is no evidence, so one of those is kept as well.
            if done.returncode != 0 or (one == seed and "evidence" in bug):
                subprocess.run([*command, "--no-shrink", "--out", folder / str(one)], **run)
        return any(shows(bug, page.parent) for page in folder.glob("*/*/report.html"))

    def measure(self, bug, of_release):
        if "lacks" in bug:
            return {"result": f"cannot be seen without {bug['lacks']}"}
        release = bug["faulty"]
        hunt = self.remembered(release, lambda: self.hunt(release, of_release))
        for index, run in enumerate(hunt["runs"]):
            for scenario in (self.options.state / release).glob("*/scenario.toml"):
                is_of_run = re.search(rf"\b{run['seed']}\b", scenario.read_text())
                if not is_of_run or not shows(bug, scenario.parent):
                    continue
                seeds = sum(one["profile"] == run["profile"] for one in hunt["runs"][: index + 1])
                arguments = bug, scenario.parent, int(run["seed"]), seeds
                if self.remembered(bug["ticket"], lambda a=arguments: self.is_in_fixed(*a)):
                    return {"result": "the fixed release shows it too"}
                return {
                    "result": "found",
                    "minutes": run["minutes"],
                    "report": str(scenario.parent),
                }
        episodes = sum(int(run["episodes"] or 0) for run in hunt["runs"])
        return {"result": f"not found in {hunt['minutes']:.0f} minutes and {episodes} episodes"}


def main():
    parser = argparse.ArgumentParser(prog="./dev bench releases", description=__doc__)
    parser.add_argument("tickets", nargs="*", metavar="TICKET", help="or `blind` [all but those]")
    parser.add_argument("--program", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--minutes", type=float, default=20, help="of processor time [20]")
    parser.add_argument("--jobs", type=int, default=1, help="[1]")
    parser.add_argument("--state", type=pathlib.Path, default=ROOT / "build/bench/releases")
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    options.program, options.state = options.program.resolve(), options.state.resolve()

    lists = tomllib.loads((pathlib.Path(__file__).parent / "bugs.toml").read_text())
    known = lists["studied"] | lists["blind"]
    tickets = [one for word in options.tickets or ["studied"] for one in lists.get(word, [word])]
    if unknown := [one for one in tickets if one not in known]:
        parser.error(f"{unknown[0]} is not in tests/bench/releases/bugs.toml")
    bugs = [known[ticket] | {"ticket": ticket} for ticket in tickets]

    options.state.mkdir(parents=True, exist_ok=True)
    bench = Bench(options)
    results = []
    for bug in bugs:
        # One hunt serves all bugs of its release, also those of a later call.
        of_release = [
            one for one in known.values() if one["faulty"] == bug["faulty"] and "lacks" not in one
        ]
        result = {"ticket": bug["ticket"], "release": bug["faulty"]} | bench.measure(
            bug, of_release
        )
        results.append(result)
        took = f" after {result['minutes']:.1f} processor minutes" if "minutes" in result else ""
        line = f"{bug['ticket']}  {bug['faulty']}  {result['result']}{took}"
        print(line, file=sys.stderr if options.json else sys.stdout, flush=True)
    found = sum(result["result"] == "found" for result in results)
    print(json.dumps(results) if options.json else f"{found} of {len(results)} were found")


main()
