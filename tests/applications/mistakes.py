"""Lists the fourteen mistakes of copier.py, each with its options for `faultline app` and the
expected output."""

import dataclasses
import json
import pathlib
import subprocess

COPIER = pathlib.Path(__file__).resolve().with_name("copier.py")
TO_TOPIC, TO_LINES, EXACTLY_ONCE = (
    ("--writes", "out"),
    ("--writes", "-"),
    ("--writes", "out", "--guarantee", "exactly-once"),
)


@dataclasses.dataclass
class Mistake:
    name: str
    options: tuple
    kind: str  # of fault that shows it. A test names it to be quick; the benchmark does not
    runs: int = 6  # within which that kind finds it


MISTAKES = [
    Mistake("commit-before-processing", TO_LINES, "kill"),
    Mistake("no-flush", TO_TOPIC, "kill"),
    Mistake("auto-commit", TO_TOPIC, "kill"),
    Mistake("read-uncommitted", EXACTLY_ONCE, "kill", 1),
    Mistake("delivery-error-ignored", TO_TOPIC, "outage"),
    Mistake("acks-not-all", TO_TOPIC, "cut-off"),
    # A kill duplicates records of both versions, which have no transaction.
    Mistake(
        "retry-without-idempotence", (*EXACTLY_ONCE, "--faults", "lost-response"), "lost-response"
    ),
    Mistake("offsets-outside-transaction", EXACTLY_ONCE, "kill"),
    Mistake("commit-past-unfinished-work", TO_LINES, "kill"),
    Mistake("work-after-revoke", (*EXACTLY_ONCE, "--instances", "2", "--faults", "pause"), "pause"),
    Mistake("reset-to-latest", TO_TOPIC, "kill"),
    Mistake("commit-on-close", TO_LINES, "sigterm"),
    Mistake("abort-without-rewind", (*EXACTLY_ONCE, "--partitions", "1"), "outage"),
    Mistake(
        "poll-interval-exceeded",
        (*TO_LINES, "--records", "40", "--input-time", "20s", "--partitions", "1"),
        "outage",
    ),
]


def app(program, folder, *arguments):
    """Returns the JSON of `faultline app`."""
    command = [program, "app", "--json", *map(str, arguments)]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=900)
    assert done.stdout, done.stderr
    return json.loads(done.stdout) | {"status": done.returncode, "text": done.stderr}


def found_no_failure(result):
    """Returns whether each kind of fault was tried and has passed. To be quick, many tests end a
    search with --runs before its required runs, and such a search is incomplete."""
    if result["status"] == 0:
        return result["required_runs_left"] == 0
    return (result["status"], result["verdict"], result.get("untried")) == (6, "incomplete", [])


def test_copier(program, folder, python, mistake, *options, fixed=False):
    version = ["fixed"] if fixed else []
    return app(
        program,
        folder,
        "--reads",
        "in",
        *mistake.options,
        *options,
        "--",
        python,
        COPIER,
        mistake.name,
        *version,
    )


def check_mistake(program, folder, python, mistake):
    """Returns the output of `app` if it does not name the mistake, or if the fixed version does not
    hold. Otherwise it is empty."""
    options = ("--budget", "10m", "--faults", mistake.kind, "--runs")
    found = test_copier(program, folder, python, mistake, *options, mistake.runs)
    if found.get("failure", {}).get("mistake") != mistake.name:
        return found["text"]
    correct = test_copier(program, folder, python, mistake, *options, 1, fixed=True)
    return "" if found_no_failure(correct) else correct["text"]
