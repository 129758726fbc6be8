"""Times each command and each library entry point, with a usual input and with inputs that are ten
times as large in one size, and prints the rows whose cost grows the most beyond their job first.

The exit status is 1 if a row has failed. Steep growth gives 0, as a busy machine can cause it.
"""

import argparse
import fnmatch
import json
import signal
import sys
import tempfile
from pathlib import Path

from bench.breadth import growth, peers
from bench.breadth.runner import Runner
from bench.breadth.scenes import SCENES
from bench.breadth.stage import SharedClusters

LEGEND = (
    "Each cell has the usual cost, that with ten times the size, and the growth beyond start-up.\n"
    f"TOO STEEP is more than {growth.TOLERANCE} times the growth of the job.\n"
)


def parse_options():
    parser = argparse.ArgumentParser(prog="./dev bench breadth", description=__doc__)
    parser.add_argument("--program", type=Path, required=True, help="the faultline to time")
    parser.add_argument(
        "--build", type=Path, help="the build folder of the libraries; default: the program's"
    )
    parser.add_argument("--seed", type=int, default=1, help="of all inputs; default: 1")
    parser.add_argument(
        "--only", nargs="+", metavar="ROW", help="a row, its first words, or a pattern with *"
    )
    parser.add_argument("--list", action="store_true", help="print the rows and their sizes")
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--scale", type=float, default=1, help="multiplies all sizes")
    parser.add_argument("--usual", action="store_true", help="run only the usual sizes")
    parser.add_argument(
        "--peers", nargs="*", choices=peers.FINDERS, default=peers.FINDERS, help="default: all"
    )
    parser.add_argument(
        "--limit", type=int, default=60, help="processor seconds of one process; default: 60"
    )
    options = parser.parse_args()

    rows = [row for scene in SCENES for row in scene.rows]
    options.rows = set() if options.only else set(rows)
    for name in options.only or ():
        named = {
            row
            for row in rows
            if any(fnmatch.fnmatchcase(row.name, name + rest) for rest in ("", "[ ,]*"))
        }
        if not named:
            parser.error(f"there is no row '{name}'; --list names them")
        options.rows |= named
    return options


def list_rows(options):
    listed = [
        {"row": row.name, "sizes": scene.cases(options.scale)[None], "linear": row.linear.split()}
        for scene in SCENES
        for row in scene.rows
        if row in options.rows
    ]
    cells = [
        (
            one["row"],
            ", ".join(f"{count} {size}" for size, count in one["sizes"].items()),
            ", ".join(one["linear"]),
        )
        for one in listed
    ]
    head = "row", "usual sizes", "its job grows with"
    print(json.dumps(listed, indent=2) if options.json else growth.columns([head, *cells]))


def measure(options):
    """Returns the lines, and notes about the peers."""
    program = options.program.resolve()
    tools = {peer.tool for row in options.rows for peer in row.peers} & set(options.peers)
    present, absent = peers.find(tools)
    lines = []
    with (
        tempfile.TemporaryDirectory(prefix="faultline-breadth-") as folder,
        SharedClusters(program, Path(folder)) as shared,
    ):
        build = (options.build or program.parents[1]).resolve()
        runner = Runner(shared, build, options.seed, options.limit, present)
        for scene in SCENES:
            if chosen := [row for row in scene.rows if row in options.rows]:
                more = runner.lines_of(scene, chosen, options.scale, not options.usual)
                # Progress, which also survives an interruption.
                print(growth.columns([line.cells() for line in more]), file=sys.stderr, flush=True)
                lines += more
    notes = [f"{tool} is absent: {why}" for tool, why in absent.items()]
    return growth.worst_first(lines), notes + runner.notes


def main():
    options = parse_options()
    if options.list:
        return list_rows(options)
    # The clusters are stopped by the handlers of an exception.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    lines, notes = measure(options)
    if options.json:
        result = {"seed": options.seed, "rows": [line.to_json() for line in lines], "notes": notes}
        print(json.dumps(result, indent=2))
    else:
        print(LEGEND, growth.table(lines), *notes, sep="\n")
    return int(any(line.verdict == "FAILED" for line in lines))


sys.exit(main())
