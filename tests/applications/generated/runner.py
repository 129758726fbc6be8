"""./dev bench app generated: tests generated programs whose guarantees are known, and counts the
right and the wrong verdicts and causes. Results are kept in build/generated, so the next call
resumes."""

import argparse
import collections
import concurrent.futures
import fcntl
import hashlib
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess

from . import choices as of_kafka
from . import timing, two_flaws
from .queues import choices as of_queues
from .queues import recovery
from .systems import choices as of_systems

HERE = pathlib.Path(__file__).resolve().parent
BUILT = HERE.parents[2] / "build/generated"
FLAWS = {"kafka": of_kafka.FLAWS | timing.FLAWS} | dict.fromkeys(
    of_queues.SYSTEMS, of_queues.FLAWS | recovery.FLAWS
)
FLAWS["systems"] = of_systems.FLAWS
SCORES = ("right", "false alarm", "wrong held", "inconclusive")
NO_SHORTCUTS = ("--no-batching", "--no-coalescing")
CAUSES = ("right cause", "false cause", "no cause")
BOTH = ("both", "not both")


def write_if_changed(path, content):
    """Another test may be reading the file, and would find it empty while it is written."""
    if not path.exists() or path.read_bytes() != content:
        path.write_bytes(content)


def copy_if_changed(source, target):
    write_if_changed(pathlib.Path(target), pathlib.Path(source).read_bytes())
    shutil.copymode(source, target)


def build_in_go(sources, built):
    built.mkdir(exist_ok=True)
    for source in (*sources.glob("*.go"), sources / "go.mod", sources / "schema.sql"):
        copy_if_changed(source, built / source.name)
    for keys in of_kafka.VALUES["keys"]:
        write_if_changed(built / f"{keys}-keys.jsonl", "".join(of_kafka.input_lines(keys)).encode())
    for command in (["go", "mod", "tidy"], ["go", "build", "-buildvcs=false"]):
        subprocess.run(command, cwd=built, check=True)
    return built / built.name


def build(broker):
    """Returns the built program. Its folder has all that its tests need, and they share it."""
    BUILT.mkdir(parents=True, exist_ok=True)
    with open(BUILT / "lock", "w") as lock:
        # Without the lock, a second test could put go.mod back between `tidy` and `build`.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if broker == "kafka":
            return build_in_go(HERE, BUILT)
        if broker != "systems":
            return build_in_go(HERE / "queues", BUILT / "queues")
        shutil.copytree(
            HERE / broker, BUILT / broker, copy_function=copy_if_changed, dirs_exist_ok=True
        )
        return BUILT / broker / "service.py"


def test(program, choices, folder, options):
    """Returns the JSON of `app` after its default search."""
    command = [program, "app", "--json", "--jobs", "1", *options]
    command += ["--out", folder / "report", *choices.arguments()]
    done = subprocess.run(command, cwd=folder.parents[2], capture_output=True, text=True)
    (folder / "text").write_text(done.stderr)
    return json.loads(done.stdout or "{}") | {"status": done.returncode}


def result_of(program, choices, results, options=()):
    folder = results / re.sub(r"[^\w.]+", "-", " ".join((choices.name(), *options)))
    stored = folder / "result.json"
    if not stored.exists():
        folder.mkdir(parents=True, exist_ok=True)
        stored.write_text(json.dumps(test(program, choices, folder, options)))
    return json.loads(stored.read_text())


def compare_without_shortcuts(program, programs, results, pool):
    """Returns the number of programs whose verdict depends on batching and coalescing."""
    slow = pool.map(lambda choices: result_of(program, choices, results, NO_SHORTCUTS), programs)
    differing, seconds = 0, [0, 0]
    for choices, without in zip(programs, slow):
        usual = result_of(program, choices, results)
        for index, result in enumerate((usual, without)):
            seconds[index] += result.get("wall_seconds", 0)
        if usual.get("verdict") != without.get("verdict"):
            differing += 1
            print(f"{usual.get('verdict')}, but {without.get('verdict')}: {choices.name()}")
    print(
        f"With {' '.join(NO_SHORTCUTS)}, {differing} of {len(programs)} programs have another "
        f"verdict. They take {seconds[1]:.0f} s instead of {seconds[0]:.0f} s."
    )
    return differing


def score_of(choices, result):
    if result.get("violated"):
        return "right" if choices.flaws() else "false alarm"
    if result["status"] == 0:
        return "wrong held" if choices.flaws() else "right"
    return "inconclusive"


def mistakes_in(result):
    causes = [one for failure in result.get("failures", []) for one in failure["causes"]]
    return {one["mistake"] for one in causes} - {""}


def cause_of(choices, result, broker):
    """Scores all mistakes that a right failure names. Other results have no score."""
    if not result.get("violated") or not choices.flaws():
        return ""
    if not mistakes_in(result):
        return "no cause"
    right = {mistake for flaw in choices.flaws() for mistake in FLAWS[broker][flaw]}
    return "right cause" if mistakes_in(result) <= right else "false cause"


def scored(program, choices, results, broker):
    """Returns the result, the score of its causes, and for two flaws whether both are named."""
    has_two = len(choices.flaws()) > 1
    result = result_of(program, choices, results, ("--keep-going",) * has_two)
    names_all = all(mistakes_in(result) & set(FLAWS[broker][flaw]) for flaw in choices.flaws())
    both = "both" if names_all else "not both"
    return result, cause_of(choices, result, broker), both if has_two else ""


def main(arguments):
    parser = argparse.ArgumentParser(prog="./dev bench app generated", description=__doc__)
    parser.add_argument("--program", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--broker", choices=FLAWS, default="kafka", help="default: kafka")
    parser.add_argument("--seed", type=int, default=1, help="draws the sample; default: 1")
    parser.add_argument("--count", type=int, default=40, help="programs; default: 40")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="programs at a time")
    parser.add_argument("--faulty", action="store_true", help="skip the slow, correct programs")
    parser.add_argument(
        "--compare", action="store_true", help="test each program again without any shortcut"
    )
    parser.add_argument(
        "--misses", type=int, metavar="N", help="fail if more than N verdicts are not right"
    )
    parser.add_argument(
        "--two-flaws", type=int, default=0, metavar="N", help="N programs for Kafka have two flaws"
    )
    parser.add_argument(
        "--two-faults", action="store_true", help="workers of a queue whose flaws need two faults"
    )
    options = parser.parse_args(arguments)
    if options.two_faults and options.broker not in of_queues.SYSTEMS:
        parser.error(f"--two-faults needs --broker with one of {', '.join(of_queues.SYSTEMS)}")

    built = build(options.broker)
    program = options.program.resolve()
    version = hashlib.sha256(program.read_bytes() + built.read_bytes())
    results = built.parent / "results" / version.hexdigest()[:12]
    if options.broker == "kafka":
        programs = timing.mixed_into(of_kafka.sample(options.seed, options.count), options.seed)
    elif options.broker == "systems":
        programs = of_systems.sample(options.seed, options.count)
        for choices in programs:
            built.with_name(choices.arguments()[-1]).write_text(choices.project_file())
    else:
        module = recovery if options.two_faults else of_queues
        programs = module.sample(options.seed, options.count, options.broker)
    programs = two_flaws.mixed_into(programs, options.seed, options.two_flaws)
    programs = [choices for choices in programs if choices.flaws() or not options.faulty]

    counts, runs_to_failure = collections.Counter(), []
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        tested = pool.map(lambda one: scored(program, one, results, options.broker), programs)
        for choices, (result, cause, both) in zip(programs, tested):
            score = score_of(choices, result)
            counts["faulty" if choices.flaws() else "correct", score] += 1
            counts.update((cause, both))
            if cause:
                runs_to_failure.append(result["failure"].get("first_in_run", 0))
            truth = ", ".join(choices.flaws()) or "correct"
            truth += f" ({both}): " * bool(both)
            seconds = result.get("wall_seconds", 0)
            print(
                f"{score:<13}{cause:<12}{seconds:4.0f} s  {truth:<26}{choices.name()}", flush=True
            )
        differing = options.compare and compare_without_shortcuts(program, programs, results, pool)

    print(f"\n{'':<10}" + "".join(f"{score:>14}" for score in SCORES))
    for truth in ("correct", "faulty"):
        print(f"{truth:<10}" + "".join(f"{counts[truth, score]:>14}" for score in SCORES))
    print("\nOf the failures: " + ", ".join(f"{counts[cause]} {cause}" for cause in CAUSES))
    if options.two_flaws:
        print("Of two flaws, it named: " + ", ".join(f"{counts[one]} {one}" for one in BOTH))
    if runs_to_failure:
        print(f"The median failure came in run {statistics.median(runs_to_failure):g}.")
    print(f"Each program's output is in {results}.")
    right = counts["correct", "right"] + counts["faulty", "right"]
    misses = max(len(programs) - right, counts["not both"])
    is_wrong = counts["correct", "false alarm"] or counts["false cause"] or differing
    has_new_miss = options.misses is not None and misses > options.misses
    return 1 if is_wrong or has_new_miss else 0
