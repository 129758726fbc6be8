"""Lists, chooses and runs the shards of CI, and records the times of their tests. .ci/run calls
this script, and shards.py has the rules."""

import argparse
import fcntl
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time

from support import journal, shards
from support.program import ROOT

RECORDED = ROOT / ".ci/times.tsv"
MEASURED = ROOT / "build/measured-times.tsv"
# The tests that have not passed in the last run of their shard. The file is outside the clone,
# because the fix is often tested in a new one.
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
FAILED = CACHE / "faultline/failed-tests"


def collect():
    """Returns the shards. pytest needs no build to collect the tests."""
    with tempfile.NamedTemporaryFile() as file:
        words = "tests", "--tier=ci", "--collect-only", "-qq", f"--write-groups={file.name}"
        ran = subprocess.run(
            [sys.executable, "-B", "-m", "pytest", *words], cwd=ROOT, capture_output=True, text=True
        )
        if ran.returncode != 0:
            sys.exit(f"{ran.stdout}{ran.stderr}pytest could not collect the tests")
        groups = json.load(file)
    recorded = journal.read(RECORDED)
    return shards.divide(shards.group_with_times(**one, recorded=recorded) for one in groups)


def failed_tests():
    return set(FAILED.read_text().splitlines()) if FAILED.exists() else set()


def note_results(tests, passed):
    try:
        FAILED.parent.mkdir(parents=True, exist_ok=True)
        with open(FAILED, "a+") as file:
            fcntl.flock(file, fcntl.LOCK_EX)  # Another clone may be running a shard.
            failed = (failed_tests() | tests.keys()) - passed.keys()
            file.truncate(0)
            file.writelines(f"{test}\n" for test in sorted(failed))
    except OSError as error:
        print(f"A failure of this shard will not be remembered: {error}", flush=True)


def run_tests(tests, journal_file):
    """Runs those of the tests that the journal lacks, and returns the exit status."""
    if tests.keys() <= journal.read(journal_file).keys():
        return 0
    with tempfile.TemporaryDirectory() as folder:
        selection = pathlib.Path(folder) / "selection"
        journal.write(selection, tests)
        variables = {"FAULTLINE_SELECTION": str(selection), "FAULTLINE_JOURNAL": journal_file}
        command = [ROOT / "dev", "test", "--tier", "ci", "--label-exclude", "unit"]
        return subprocess.run(command, env=os.environ | variables).returncode


def run(options):
    division = collect()
    shard = division[options.number - 1]
    tests = shard.tests
    print(f"{len(tests)} tests, {shard.cost / 60:.1f} minutes by their recorded times", flush=True)

    started = time.monotonic()
    with tempfile.NamedTemporaryFile() as own_journal:
        journal_file = os.environ.get("FAULTLINE_JOURNAL") or own_journal.name
        # A run that is killed at a time limit has failed too, and cannot write that down later.
        note_results(tests, {})
        try:
            status = run_tests(tests, journal_file)
        finally:
            passed = {test: s for test, s in journal.read(journal_file).items() if test in tests}
            note_results(tests, passed)
            journal.write(MEASURED, journal.read(MEASURED) | passed)

    unrecorded = len(tests.keys() - journal.read(RECORDED).keys())
    if unrecorded or time.monotonic() - started > 1.25 * shards.SHARD_SECONDS:
        why = f"{unrecorded} of its tests have no recorded time" if unrecorded else "it was slow"
        print(f"The shard may be too long, because {why}. Run .ci/run --record, and commit that.")

    for number, other in enumerate(division, 1):
        if other is not shard and other.tests.keys() & failed_tests():
            print(f"shard-{number} has failed earlier, and has not passed since.")

    # CTest's status does not cover a test that was never started.
    missing = sorted(tests.keys() - passed.keys())
    if missing:
        print(f"{len(missing)} of {len(tests)} tests did not pass:", *missing[:20], sep="\n  ")
    return int(status != 0 or bool(missing))


def print_list(options):
    numbered = dict(enumerate(collect(), 1))
    if options.json:
        rows = [
            {"shard": number, "seconds": round(shard.cost), "tests": sorted(shard.tests)}
            for number, shard in numbered.items()
        ]
        print(json.dumps(rows, indent=1))
        return
    for number, shard in numbered.items():
        print(f"shard-{number}: {len(shard.tests)} tests, {shard.cost / 60:.1f} minutes")
        for test, seconds in sorted(shard.tests.items()):
            if options.text is not None and options.text in test:
                print(f"  {seconds:6.1f} s  {test}")
    if options.text and not any(options.text in t for one in numbered.values() for t in one.tests):
        sys.exit(f"No test of the shards has '{options.text}' in its name.")


def record(_):
    recorded, measured, times = journal.read(RECORDED), journal.read(MEASURED), {}
    if not measured:
        sys.exit("This clone has measured no test yet. Run a shard, or .ci/run --all.")
    for group in (group for shard in collect() for group in shard.groups):
        for test in group.seconds:
            known = [source[test] for source in (measured, recorded) if test in source]
            # With a warm ccache a build takes seconds, but the shard must also fit without one.
            if known:
                times[test] = max(known) if group.kind == "compiles" else known[0]
    journal.write(RECORDED, times)
    changed = sum(recorded.get(test) != seconds for test, seconds in times.items())
    print(f"{RECORDED.relative_to(ROOT)} has {len(times)} tests, {changed} of them with a new time")


def print_choice(options):
    print(*shards.choose(collect(), options.tree_hash, failed_tests()))


def main():
    parser = argparse.ArgumentParser(prog=".ci/run", description=__doc__)
    commands = parser.add_subparsers(required=True)

    def command(name, function):
        one = commands.add_parser(name, prog=f".ci/run --{name}")
        one.set_defaults(function=function)
        return one

    command("count", lambda _: print(len(collect())))
    command("choose", print_choice).add_argument("tree_hash")
    command("run", run).add_argument("number", type=int)
    command("record", record)
    listing = command("list", print_list).add_mutually_exclusive_group()
    listing.add_argument("--json", action="store_true", help="each shard with all of its tests")
    listing.add_argument("text", nargs="?", help="print the tests whose names contain this")
    options = parser.parse_args()
    return options.function(options)


if __name__ == "__main__":
    sys.exit(main())
