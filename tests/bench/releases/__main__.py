"""Hunts in the faulty releases of bugs.toml with the general profiles for brokers or libraries.

A bug counts if a failed run has its evidence, and that run's scenario does not show the evidence on
the fixed release, if one is published. That gets as many seeds as the hunt had needed in that
profile. Each finished hunt and check is saved in --state, so you can interrupt the benchmark and
call it again.
"""

import argparse
import hashlib
import json
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
import tomllib

from evidence import run_of, scenario_for_fixed_release, shows
from processor_time import ProcessorTime
from target import ROOT, SERVERS, Target

# The line that a hunt prints for each run.
RUN = re.compile(r" *\d+ s  (?P<profile>\S+), seed (?P<seed>\d+): (?:(?P<episodes>\d+) episode)?")


class Bench:
    def __init__(self, options):
        self.options = options
        self.saved = options.state / "state.json"
        self.state = json.loads(self.saved.read_text()) if self.saved.exists() else {}
        inputs = [options.program, *sorted((SERVERS / "kafka").rglob("*.toml"))]
        inputs += sorted((ROOT / "tests/clients").rglob("*.java"))
        digest = hashlib.sha256(b"".join(one.read_bytes() for one in inputs)).hexdigest()
        setting = [options.minutes, digest]
        if self.remembered("setting", lambda: setting) != setting:
            sys.exit(
                f"{options.state} has results of another build, other profiles or other --minutes:"
                " remove it, or name another --state"
            )

    def remembered(self, key, compute):
        if key not in self.state:
            self.state[key] = compute()
            self.saved.write_text(json.dumps(self.state, indent=1))
        return self.state[key]

    def hunt(self, release, bugs):
        """Hunts until each of `bugs` has been seen, or the minutes are spent. Returns its runs."""
        environment = release.install(self.options.program)
        folder = self.options.state / str(release)
        shutil.rmtree(folder, ignore_errors=True)
        command = [*release.hunt_command(self.options.program), "--out", folder, "--budget", "24h"]
        command += ["--shrink-runs", "0", "--jobs", str(self.options.jobs)]
        process = subprocess.Popen(
            command, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True
        )
        clock = ProcessorTime(process.pid)
        minutes = 0
        runs = []

        def follow():
            for line in process.stderr:
                if not line.startswith("progress"):
                    print(f"{release}: {line[:200].rstrip()}", file=sys.stderr, flush=True)
                if run := RUN.match(line):
                    runs.append(run.groupdict() | {"minutes": minutes})

        reader = threading.Thread(target=follow)
        reader.start()
        try:
            reports = set()
            while process.poll() is None and (minutes := clock.minutes()) < self.options.minutes:
                time.sleep(0.25)
                written = {page.parent for page in folder.glob("*/report.html")}
                # A hunt prints no line for a short run.
                for run in map(run_of, written - reports):
                    if all(run["seed"] != one["seed"] for one in runs):
                        runs.append(run | {"episodes": None, "minutes": minutes})
                if written != reports and all(any(shows(b, r) for r in written) for b in bugs):
                    break
                reports = written
            has_ended = process.poll() is not None
        finally:
            process.send_signal(signal.SIGINT)
            process.wait()
            reader.join()
        if has_ended or not runs:
            sys.exit(f"the hunt in {release} has ended with status {process.returncode}")
        return {"minutes": minutes, "runs": runs}

    def run(self, release, scenario, seed, *more):
        """Runs a scenario, and returns whether it has failed."""
        command = [*release.run_command(self.options.program), scenario]
        command += ["--seed", str(seed), "--no-shrink", "--allow-commands", *more]
        environment = release.install(self.options.program)
        done = subprocess.run(command, cwd=ROOT, capture_output=True, env=environment)
        if done.returncode not in (0, 1, 3) or b"tested nothing" in done.stdout:
            sys.exit(f"{release} has not run:\n{(done.stdout + done.stderr).decode()}")
        return done.returncode != 0

    def reports_of(self, bug, release, run):
        """Returns the folders of the reports of a run, if it has failed. The hunt has written one
        only for the first run of each symptom, and two bugs can have the same symptom. That of a
        library names the call, so there only another workload can have another bug."""
        folder, seed = self.options.state / str(release), run["seed"]
        may_hide = not release.library or re.search(bug.get("profile", "^$"), run["profile"])

        def written():
            reports = (page.parent for page in folder.glob("*/report.html"))
            return [report for report in reports if run_of(report)["seed"] == seed]

        failed = next(folder.glob(f"failed/{seed}-*.toml"), None)
        if failed and may_hide and not written():
            self.run(release, failed, seed, "--out", folder)
        return written()

    def is_in_fixed(self, bug, report, seed, seeds):
        folder = self.options.state / f"{bug['ticket']}-fixed"
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        scenario = folder / "fixed.toml"
        scenario.write_text(scenario_for_fixed_release(bug, report))
        fixed = Target.of(bug, "fixed")
        for one in range(seed, seed + seeds):
            # A line that a valid run prints too is no evidence, so the first run is always kept.
            if one == seed or self.run(fixed, scenario, one):
                self.run(fixed, scenario, one, "--out", folder / str(one))
        return any(shows(bug, page.parent) for page in folder.glob("*/*/report.html"))

    def measure(self, bug, of_release):
        if "lacks" in bug:
            return {"result": f"cannot be seen without {bug['lacks']}"}
        release = Target.of(bug)
        hunt = self.remembered(str(release), lambda: self.hunt(release, of_release))
        episodes = sum(int(run["episodes"] or 0) for run in hunt["runs"])
        work = f" and {episodes} episodes" if episodes else ""
        result = f"not found in {hunt['minutes']:.0f} minutes{work}"
        for index, run in enumerate(hunt["runs"]):
            reports = self.reports_of(bug, release, run)
            if not (report := next((one for one in reports if shows(bug, one)), None)):
                continue
            seeds = sum(one["profile"] == run["profile"] for one in hunt["runs"][: index + 1])
            arguments = bug, report, int(run["seed"]), seeds
            key = f"{bug['ticket']} {run['seed']}"
            if "fixed" not in bug or not self.remembered(
                key, lambda a=arguments: self.is_in_fixed(*a)
            ):
                return {"result": "found", "minutes": run["minutes"], "report": str(report)}
            result = "the fixed release shows it too"
        return {"result": result}


def main():
    parser = argparse.ArgumentParser(prog="./dev bench releases", description=__doc__)
    parser.add_argument(
        "tickets",
        nargs="*",
        metavar="TICKET",
        help="such as KAFKA-16814, or a list of bugs.toml, such as `blind` [studied]",
    )
    parser.add_argument("--program", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--minutes", type=float, default=20, help="of processor time [20]")
    parser.add_argument("--jobs", type=int, default=1, help="[1]")
    parser.add_argument("--state", type=pathlib.Path, default=ROOT / "build/bench/releases")
    parser.add_argument("--json", action="store_true")
    options = parser.parse_args()
    options.program, options.state = options.program.resolve(), options.state.resolve()

    lists = tomllib.loads((pathlib.Path(__file__).parent / "bugs.toml").read_text())
    known = {ticket: bug for bugs in lists.values() for ticket, bug in bugs.items()}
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
            one for one in known.values() if Target.of(one) == Target.of(bug) and "lacks" not in one
        ]
        result = {"ticket": bug["ticket"], "release": str(Target.of(bug))} | bench.measure(
            bug, of_release
        )
        results.append(result)
        took = f" after {result['minutes']:.1f} processor minutes" if "minutes" in result else ""
        line = f"{bug['ticket']}  {result['release']}  {result['result']}{took}"
        print(line, file=sys.stderr if options.json else sys.stdout, flush=True)
    found = sum(result["result"] == "found" for result in results)
    print(json.dumps(results) if options.json else f"{found} of {len(results)} were found")


main()
