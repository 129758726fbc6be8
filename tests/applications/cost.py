"""./dev bench app cost: the processor time that correct programs need for a default search,
with all child processes. With --against, another build of Faultline has its turn
after each measurement. The examples are built in build/cost."""

import argparse
import pathlib
import shutil
import subprocess
import sys
import time

from queues import QUEUE_EXAMPLES
from search.task_clock import TaskClock
from services import SERVICES, copy_to

HERE = pathlib.Path(__file__).resolve().parent
BUILT = HERE.parents[1] / "build/cost"
README_EXAMPLE = HERE.parents[1] / "examples/applications/python/app.py"


def python(folder):
    shutil.copy(HERE / "labels.py", folder)
    return "--reads", "orders", "--writes", "labels", "--", sys.executable, "labels.py"


def python_postgres(folder):
    shutil.copy(HERE / "labels.py", folder)
    (folder / "labels.sql").write_text("create table labels (name text primary key);\n")
    return (
        *("--with", "postgres", "--setup", "labels.sql", "--reads", "orders"),
        *("--writes", "postgres:select * from labels", "--", sys.executable, "labels.py", "table"),
    )


def queue_example(name):
    def build(folder):
        if not any(folder.iterdir()):
            QUEUE_EXAMPLES[name].build_in(folder)
        return QUEUE_EXAMPLES[name].fixed

    return build


def spring(folder):
    service = copy_to(folder, "spring-postgres")
    if not (folder / service.command[-1]).exists():
        subprocess.run(["mvn", "--batch-mode", "--quiet", "package"], cwd=folder, check=True)
    return *SERVICES["spring-postgres"].options, "--", *service.command


def faulty_example(_):
    return "--reads", "orders", "--writes", "invoices", "--", sys.executable, README_EXAMPLE


PROGRAMS = {
    "python": python,
    "python-postgres": python_postgres,
    "jetstream": queue_example("jetstream"),
    "spring": spring,
    "celery-rabbitmq": queue_example("celery-rabbitmq"),
    "first-failure": faulty_example,
}


def search(program, folder, arguments, clock):
    """Returns the processor and the wall seconds until the verdict is printed, and the verdict."""
    used, began = clock.seconds(), time.monotonic()
    command = [program, "app", *map(str, arguments)]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as app:
        verdict = app.stdout.readline().strip()
        used, wall = clock.seconds() - used, time.monotonic() - began
        (folder / "result.txt").write_text(verdict + "\n" + app.stdout.read())
    return used, wall, verdict


def main(arguments):
    parser = argparse.ArgumentParser(prog="./dev bench app cost", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"of {', '.join(PROGRAMS)}")
    parser.add_argument("--program", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--against", type=pathlib.Path, help="another build of faultline")
    parser.add_argument("--jobs", type=int, default=1, help="workers of a search; default: 1")
    options = parser.parse_args(arguments)
    if unknown := set(options.names) - set(PROGRAMS):
        parser.error(f"there is no program '{unknown.pop()}'")

    clock, program = TaskClock(), options.program.resolve()
    builds = [program, *([options.against.resolve()] if options.against else [])]
    print(f"{'program':<17}{'processor s':>12}{'wall s':>8}  verdict")
    for name in options.names or PROGRAMS:
        folder = BUILT / name
        folder.mkdir(parents=True, exist_ok=True)
        test = ("--jobs", options.jobs, *PROGRAMS[name](folder))

        costs = []
        for label, build in zip((name, "  the other build"), builds):
            used, wall, verdict = search(build, folder, test, clock)
            costs.append(used)
            print(f"{label:<17}{used:12.1f}{wall:8.1f}  {verdict}", flush=True)
        if options.against:
            print(f"{'  ratio':<17}{costs[0] / costs[1]:12.2f}", flush=True)
    return 0
