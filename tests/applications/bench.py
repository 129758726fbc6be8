"""./dev bench app: how soon each known mistake is found, whether its fixed version holds, and what
a minute of each runtime costs."""

import argparse
import json
import pathlib
import subprocess
import sys
import tempfile

import cost
import runtimes
from generated import runner as generated
from mistakes import MISTAKES, app, test_copier
from published import runner as published

RUNTIMES = (
    runtimes.c,
    runtimes.python,
    runtimes.go,
    runtimes.node,
    runtimes.dotnet,
    runtimes.java,
    runtimes.streams,
)


def measure_mistakes(program, folder, fixed_runs):
    print(f"{'mistake':<30}{'found after':>12}{'faults':>8}  {'named':<8}its fixed version")
    for mistake in MISTAKES:
        found = test_copier(program, folder, sys.executable, mistake)
        correct = test_copier(
            program,
            folder,
            sys.executable,
            mistake,
            "--runs",
            fixed_runs,
            "--budget",
            "10m",
            fixed=True,
        )
        failure = found.get("failure", {})
        seconds = f"{found['wall_seconds']:.1f} s" if failure else "NOT FOUND"
        print(
            f"{mistake.name:<30}{seconds:>12}{failure.get('faults', ''):>8}  "
            f"{'yes' if failure.get('mistake') == mistake.name else 'NO':<8}{correct['verdict']}, "
            f"{correct['runs']} runs",
            flush=True,
        )


def measure_minute(program, folder, runtime):
    """One core runs the program, its supervisor and the brokers in turn, so the wall time is their
    processor time."""
    example = runtime(folder)
    app(
        program, folder, *example.options, "--runs", 1, "--save", "app.toml", "--", *example.command
    )
    fault_free = [
        "--set",
        "chaos={}",
        "--set",
        "duration=60s",
        "--seeds",
        "1..3",
        "--jobs",
        "1",
        "--json",
    ]
    report = json.loads(
        subprocess.run(
            [program, "run", "app.toml", *fault_free], cwd=folder, capture_output=True, text=True
        ).stdout
    )
    return report["wall_seconds"] / 3


def main():
    # These parts have options of their own. `./dev` puts --program and its value before the part.
    for name, runner in (("cost", cost), ("generated", generated), ("published", published)):
        if sys.argv[3:4] == [name]:
            sys.exit(runner.main(sys.argv[1:3] + sys.argv[4:]))
    parser = argparse.ArgumentParser(
        prog="./dev bench app",
        description=__doc__,
        epilog="See also: ./dev bench app cost -h, and the same for generated and published",
    )
    parser.add_argument("part", nargs="?", choices=("mistakes", "runtimes"), help="default: both")
    parser.add_argument("--program", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument(
        "--fixed-runs", type=int, default=200, help="runs that each fixed version must hold for"
    )
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        if options.part != "runtimes":
            measure_mistakes(options.program, scratch, options.fixed_runs)
        if options.part == "mistakes":
            return
        print(f"\n{'runtime':<10}one minute of its life, with its start and the brokers")
        for runtime in RUNTIMES:
            folder = pathlib.Path(scratch) / runtime.__name__
            folder.mkdir()
            try:
                print(
                    f"{runtime.__name__:<10}"
                    f"{measure_minute(options.program, folder, runtime):.2f} s",
                    flush=True,
                )
            except (OSError, subprocess.CalledProcessError) as reason:
                print(f"{runtime.__name__:<10}not built: {reason}")


main()
