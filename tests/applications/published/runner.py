"""Runs `faultline app` on published bugs of client libraries and of applications, each with the
affected and the fixed version, and prints the tables. The results are stored in
build/published/results, and the next call resumes."""

import argparse
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import tomllib
from pathlib import Path

from published.install import HOME, NEWEST, Release, Unavailable, install
from published.scoring import (
    check_witness,
    has_alarm,
    has_ended,
    matching_warnings,
    outcome_of,
    shows_symptom,
)

# Each table has a file, and options of `app` for all its rows. An application is tested with the
# default faults, as its users would test it.
TABLES = {
    "clients": ("rows.toml", ["--fatal-faults"]),
    "applications": ("applications.toml", []),
    "blind": ("blind.toml", []),
    "storms": ("storms.toml", []),
}
BLIND_TITLES = {"blind": "The blind sample", "storms": "The second blind sample"}
SIDES = ("affected", "fixed")
RESULTS = HOME / "results"
BUDGET_SECONDS = 300
NEWEST_SECONDS = 600
# `app` needs time beyond its budget for the runs without faults, and to shrink a failure.
OVERTIME_SECONDS = 900
# A blind search has no budget. This limit only ends one that is stuck.
BLIND_SECONDS_MAX = 3600
INTERRUPTED = 130


def read_rows():
    """Each row gets the name of its `table`, and the description of its `product`."""
    for table, (file, _) in TABLES.items():
        content = tomllib.loads(Path(__file__).with_name(file).read_text())
        for row in content["row"]:
            yield row | {"table": table, "product": content["library"][row["library"]]}


ROWS = list(read_rows())


def names_of(row):
    return {row["id"], row["library"], row["table"]}


def is_blind(row):
    return row["table"] in BLIND_TITLES


def seconds(text):
    found = re.fullmatch(r"(\d+)([smh])", text)
    if not found:
        raise argparse.ArgumentTypeError(f"expected a time such as 90s or 5m, found '{text}'")
    return int(found[1]) * {"s": 1, "m": 60, "h": 3600}[found[2]]


def release_of(row, side):
    """A side is "affected", "fixed" or NEWEST. The newest release gets no pins and no older
    Python."""
    library, newest = row["product"], side == NEWEST
    companions = library.get("needs", []) + ([] if newest else library.get("pins", []))
    companions += [part.format(row[side]) for part in library.get("parts", [])]
    return Release(
        library["registry"],
        library["package"],
        NEWEST if newest else row[side],
        library["sources"],
        companions,
        "" if newest else row.get("python", ""),
        f"{row['table']}-" if is_blind(row) else "",
    )


def folder_of(row, side, mode):
    """A mode is "default" or "thorough" for a search, or "witness"."""
    return RESULTS / row["id"] / f"{side}-{mode}"


def stored_result(row, side, mode):
    path = folder_of(row, side, mode) / "result.json"
    return json.loads(path.read_text()) if path.exists() else {}


def run_faultline(command, directory, folder, timeout):
    """Returns the JSON of `app` or `run` with its exit status. If there is no JSON, the member
    `error` gives the reason."""
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / "stdout.json", "w") as stdout, open(folder / "stderr.txt", "w") as stderr:
        process = subprocess.Popen(
            command, cwd=directory, stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr
        )
    error = ""
    try:
        try:
            process.wait(timeout)
        except subprocess.TimeoutExpired:
            # After SIGINT, `app` still reports a failure that it has found.
            error = f"stopped after {timeout} s"
            process.send_signal(signal.SIGINT)
            process.wait(30)
    except subprocess.TimeoutExpired:
        pass
    finally:
        process.kill()
        status = process.wait()
    if status == INTERRUPTED and not error:
        raise KeyboardInterrupt
    try:
        report = json.loads((folder / "stdout.json").read_text())
    except ValueError:
        report = {}
    if "verdict" not in report and "seeds" not in report:
        error = (
            error
            or f"exit status {status}, see {(folder / 'stderr.txt').relative_to(HOME.parents[1])}"
        )
    repeat = f"cd {shlex.quote(str(directory))} && {shlex.join(command)}"
    return report | {"status": status, "error": error, "repeat": repeat}


def budget_of(row, side, options):
    """The programs of a library share the time of its newest release."""
    if is_blind(row):
        return None
    if options.budget or side != NEWEST:
        return options.budget or BUDGET_SECONDS
    return NEWEST_SECONDS // sum(other["library"] == row["library"] for other in ROWS)


def measure(row, side, options):
    """A stored result is used again if the test is the same, unless it has no failure and had a
    smaller budget or, in a blind row, did not come to its end."""
    release, budget = release_of(row, side), budget_of(row, side, options)
    try:
        installed = install(release)
    except Unavailable as reason:
        print(f"{row['id']}, {side}: unavailable: {reason}", file=sys.stderr)
        return {"error": f"unavailable: {reason}"}
    if options.install_only:
        return {}
    if is_blind(row) and side == "fixed" and not options.only:
        if not shows_symptom(row, stored_result(row, "affected", options.mode)):
            return {}
    *launcher, program = installed["command"]
    arguments = [
        *(["--thorough"] if options.mode == "thorough" else []),
        *shlex.split(row["options"]),
        "--",
        *launcher,
        *row["product"].get("main", [program]),
        *row.get("arguments", []),
    ]
    test = [installed["fingerprint"], *arguments]
    stored = stored_result(row, side, options.mode)
    if (
        not options.again
        and stored.get("test") == test
        and ("failure" in stored or (stored["budget"] >= budget if budget else has_ended(stored)))
    ):
        return stored

    folder = folder_of(row, side, options.mode)
    command = [
        str(options.program.resolve()),
        "app",
        "--json",
        *TABLES[row["table"]][1],
        *(["--budget", f"{budget}s"] if budget else []),
        "--jobs",
        str(options.jobs),
        "--out",
        str(folder / "report"),
        *arguments,
    ]
    print(f"{row['id']}, {side}: ", end="", file=sys.stderr, flush=True)
    timeout = budget + OVERTIME_SECONDS if budget else BLIND_SECONDS_MAX
    result = run_faultline(command, release.folder, folder, timeout)
    result |= {"test": test, "budget": budget, "version": installed["version"]}
    (folder / "result.json").write_text(json.dumps(result, indent=2))
    print(describe(row, side, result), file=sys.stderr)
    return result


def run_witness(row, side, options):
    """Runs the row's scenario in the folder of the release, unless its result is stored."""
    release, scenario = release_of(row, side), Path(__file__).resolve().parent / row["witness"]
    try:
        test = [install(release)["fingerprint"], scenario.read_text()]
    except Unavailable as reason:
        return {"error": f"unavailable: {reason}"}
    stored = stored_result(row, side, "witness")
    if not options.again and stored.get("test") == test and not stored["error"]:
        return stored

    print(f"{row['id']}, {side}: running the witness", file=sys.stderr)
    folder = folder_of(row, side, "witness")
    command = [str(options.program.resolve()), "run", str(scenario), "--json", "--no-shrink"]
    command += ["--jobs", str(options.jobs), "--out", str(folder / "report")]
    result = run_faultline(command, release.folder, folder, OVERTIME_SECONDS) | {"test": test}
    (folder / "result.json").write_text(json.dumps(result, indent=2))
    return result


def describe(row, side, result):
    if "failure" not in result and (result.get("error") or not result):
        return result.get("error", "not run")
    effort = f"{result.get('runs', 0)} runs, {result.get('wall_seconds', 0):.0f} s"
    if "first_in_run" in result.get("failure", {}):
        effort = f"run {result['failure']['first_in_run']} of {effort}"
    if is_blind(row):
        words = result["failure"]["rule"] if "failure" in result else result["verdict"]
        warnings = [f"warning: {name}" for name in sorted(matching_warnings(row, result))]
        return f"{', '.join([words, *warnings])} ({effort})"
    if has_alarm(row, result):
        return (
            f"{'found' if side == 'affected' else '**alarm**'}: {result['failure']['rule']} "
            f"({effort})"
        )
    outcome = (
        f"another finding: {result['failure']['rule']}"
        if "failure" in result
        else result["verdict"]
    )
    return f"{'**not found**, ' if side == 'affected' else ''}{outcome} ({effort})"


def print_table(heading, lines):
    for cells in (heading, ["---"] * len(heading), *lines):
        print("| " + " | ".join(cells) + " |")


def both_results(row, results, mode):
    return [
        results.get((row["id"], side, mode)) or stored_result(row, side, mode) for side in SIDES
    ]


def first_cells(row):
    return [row["id"], f"{row['affected']} → {row.get('fixed', 'open')}", f"`{row['options']}`"]


def describe_rate(outcomes):
    return (
        f"{outcomes.count('found')} of {len(outcomes)} found, {outcomes.count('warned')} more with "
        f"a warning, {outcomes.count('undecided')} undecided"
    )


def print_blind(rows, results, witnesses):
    """Prints both kinds of search side by side, whichever of them this call has made."""
    lines = {row["id"]: first_cells(row) for row in rows}
    witnessed = [name for name in lines if witnesses.get(name) == "valid"]
    for mode in ("default", "thorough"):
        outcomes = {}
        for row in rows:
            pair = both_results(row, results, mode)
            outcomes[row["id"]] = outcome_of(row, *pair)
            sides = [f"{side}: {describe(row, side, one)}" for side, one in zip(SIDES, pair) if one]
            lines[row["id"]].append("; ".join([outcomes[row["id"]], *sides]))
        print(f"- {mode}, all bugs: {describe_rate(list(outcomes.values()))}")
        if witnessed:
            rate = describe_rate([outcomes[name] for name in witnessed])
            print(f"- {mode}, bugs with a witness: {rate}")

    print()
    print_table(
        ["bug", "versions", "options", "default", "thorough", "witness", "reason for a miss"],
        [[*lines[row["id"]], witnesses.get(row["id"], ""), row.get("miss", "")] for row in rows],
    )


def print_bugs(rows, results, mode):
    lines, found, alarms, fixed_run = [], 0, 0, 0
    for row in rows:
        affected, fixed = both_results(row, results, mode)
        found += has_alarm(row, affected)
        alarms += has_alarm(row, fixed)
        fixed_run += "verdict" in fixed
        lines.append(
            [
                *first_cells(row),
                describe(row, "affected", affected),
                describe(row, "fixed", fixed) if "fixed" in row else "",
                "" if has_alarm(row, affected) else row.get("miss", ""),
            ]
        )
    print(
        f"{found} of {len(rows)} bugs were found. Of the {fixed_run} fixed versions that were run, "
        f"{alarms} raised the alarm of their bug.\n"
    )
    print_table(
        ["bug", "versions", "options", "affected version", "fixed version", "reason for a miss"],
        lines,
    )


def print_newest(rows, results, mode):
    pairs = [(row, results[row["id"], NEWEST, mode]) for row in rows]
    print_table(
        ["program of", "newest release", "options", "result"],
        [
            [
                row["id"],
                result.get("version", ""),
                f"`{row['options']}`",
                describe(row, NEWEST, result),
            ]
            for row, result in pairs
        ],
    )


def main(arguments):
    parser = argparse.ArgumentParser(prog="./dev bench app published", description=__doc__)
    parser.add_argument(
        "rows",
        nargs="*",
        metavar="ROW",
        help=f"an id, a library or a table ({', '.join(TABLES)}); default: all rows",
    )
    parser.add_argument("--program", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument(
        "--budget",
        type=seconds,
        help="for each search; default: 5m, and with --newest 10m for each library",
    )
    parser.add_argument(
        "--jobs",
        type=int,
        default=os.cpu_count(),
        help="workers of each search; default: one for each core",
    )
    parser.add_argument(
        "--thorough",
        dest="mode",
        action="store_const",
        const="thorough",
        default="default",
        help="pass --thorough to `app`",
    )
    parser.add_argument("--again", action="store_true", help="do not use stored results")
    parser.add_argument(
        "--install-only", action="store_true", help="install and compile, but run nothing"
    )
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--only", choices=SIDES, help="run only this version of each row")
    choice.add_argument(
        "--newest",
        action="store_true",
        help="run each program with the newest release of its library",
    )
    options = parser.parse_args(arguments)
    for name in options.rows:
        if not any(name in names_of(row) for row in ROWS):
            ids = ", ".join(row["id"] for row in ROWS)
            parser.error(f"there is no row '{name}'; the rows are {ids}")

    rows = [row for row in ROWS if not options.rows or names_of(row) & set(options.rows)]
    if options.newest:
        # The parts of an application need matching versions, and its configuration changes.
        rows = [row for row in rows if row["table"] == "clients"]
        if not rows:
            parser.error("--newest runs only the rows of clients")
    sides = [NEWEST] if options.newest else [options.only] if options.only else SIDES
    try:
        results = {
            (row["id"], side, options.mode): measure(row, side, options)
            for row in rows
            for side in sides
            if side == NEWEST or side in row
        }
        if options.install_only:
            return 1 if any(results.values()) else 0
        witnesses = {
            row["id"]: check_witness(row, *(run_witness(row, side, options) for side in SIDES))
            for row in rows
            if "witness" in row and not options.only
        }
    except KeyboardInterrupt:
        return INTERRUPTED
    for table in TABLES:
        if selected := [row for row in rows if row["table"] == table]:
            if table in BLIND_TITLES:
                print(f"\n## {BLIND_TITLES[table]}\n")
                print_blind(selected, results, witnesses)
            else:
                print(f"\n## Bugs of {table}\n")
                (print_newest if options.newest else print_bugs)(selected, results, options.mode)
    return 0
