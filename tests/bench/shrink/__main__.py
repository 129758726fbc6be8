"""Shrinks a failure of each known bug, and compares the result with the minimal scenario that
was written for that bug."""

import argparse
import json
import tempfile

from known_bugs import all_known_bugs, ask, failing_seed

MOST_TIMES_WRITTEN = 1.5
MOST_SECONDS = 60
COLUMNS = {
    "bug": "<34",
    "rule": "<28",
    "seed": ">4",
    "faults": ">6",
    "shrunk": ">6",
    "written": ">7",
    "runs": ">6",
    "seconds": ">7",
    "goal": "",
}


def measure(program, bug, limit):
    row = {"bug": bug.name, "rule": bug.rule, "seed": failing_seed(program, [bug.file], bug.rule)}
    if row["seed"] is None:
        return row | {"goal": "MISSED: no seed fails"}
    with tempfile.NamedTemporaryFile(suffix=".toml") as out:
        shrunk = ask(
            program,
            "shrink",
            bug.file,
            "--seed",
            row["seed"],
            "--rule",
            bug.rule,
            "--budget",
            limit,
            "--out",
            out.name,
        )
    row |= {
        "faults": shrunk["faults_before"],
        "shrunk": shrunk["faults"],
        "runs": shrunk["runs"],
        "seconds": round(shrunk["wall_seconds"], 1),
    }
    if bug.faults is None or failing_seed(program, bug.written(), bug.rule) is None:
        return row | {"goal": "MISSED: no written scenario fails"}
    met = row["shrunk"] <= MOST_TIMES_WRITTEN * len(bug.faults) and row["seconds"] < MOST_SECONDS
    return row | {
        "written": len(bug.faults),
        "goal": ("met" if met else "MISSED") + ("" if shrunk["minimal"] else " (stopped)"),
    }


def print_row(row):
    print(
        "  ".join(format(str(row.get(key, "-")), form) for key, form in COLUMNS.items()), flush=True
    )


def main():
    bugs = {bug.name: bug for bug in all_known_bugs()}
    parser = argparse.ArgumentParser(prog="./dev bench shrink", description=__doc__)
    parser.add_argument("--program", required=True)
    parser.add_argument(
        "--budget",
        dest="limit",
        default="55s",
        metavar="TIME",
        help="for each search, at most (55s)",
    )
    parser.add_argument("--json", action="store_true")
    parser.add_argument("names", nargs="*", metavar="NAME", help="known bugs; default: all")
    options = parser.parse_args()
    if unknown := set(options.names) - set(bugs):
        parser.error(
            f"no known bug is called {', '.join(sorted(unknown))}; there are {', '.join(bugs)}"
        )
    rows = (measure(options.program, bugs[name], options.limit) for name in options.names or bugs)
    if options.json:
        return print(json.dumps(list(rows), indent=2))
    print(
        f"goal: at most {MOST_TIMES_WRITTEN} times the faults of the written scenario, in under "
        f"{MOST_SECONDS} s\n"
    )
    print_row({key: key.replace("_", " ") for key in COLUMNS})
    for row in rows:
        print_row(row)


main()
