"""Runs the general state machines of tests/machines on known bugs, and times their examples.

All machines of a system take turns on each of its bugs, so none is chosen for a bug. The bugs were
chosen by their descriptions before any was run. Do not tune a machine to them.
"""

import argparse
import itertools
import os
import pathlib
import subprocess
import tempfile
import time
import tomllib

import hypothesis
from hypothesis import HealthCheck, Phase
from hypothesis import strategies as st
from hypothesis.stateful import run_state_machine_as_test
from pytest_faultline import Driver, connection, driver

from machines.group import Group
from machines.lock import Lock
from machines.log import Log
from machines.transaction import Transactions

KAFKA_BUGS = (
    *("kip-101", "kafka-10778", "kafka-7866", "fsync-trap", "redpanda-3039"),
    *("sync-credited-with-later-writes", "aborts-forgotten", "redpanda-6018"),
    *("prepare-not-resumed", "kafka-14402", "commit-of-old-generation"),
    *("coordinator-answers-early", "kafka-5600"),
)
ZOOKEEPER_BUGS = ("zookeeper-1675", "clickhouse-116690")
FOUND_GOAL, STEPS_GOAL, SPEED_GOAL = 10, 12, 20
EXAMPLES_IN_A_TURN = 100
QUIET = hypothesis.settings(
    database=None,
    deadline=None,
    derandomize=False,
    report_multiple_bugs=False,
    suppress_health_check=list(HealthCheck),
)


def processor_seconds():
    """A child counts only when it has ended, so this ends the idle ones."""
    connection.close_all()
    return sum(os.times()[:4])


def failure_of(machine, seed, *phases):
    """The same seed gives the same examples."""
    settings = hypothesis.settings(
        QUIET, max_examples=EXAMPLES_IN_A_TURN, stateful_step_count=30, phases=phases
    )
    seeded = hypothesis.seed(seed)(type(machine.__name__, (machine,), {}))
    try:
        run_state_machine_as_test(seeded, settings=settings)
    except AssertionError as failure:
        return failure
    return None


def hunt(machines, seconds, first_seed):
    """Returns the machine, the seed and the processor time of the first failure, or None."""
    began = processor_seconds()
    for seed, machine in enumerate(itertools.cycle(machines), first_seed):
        failure = failure_of(machine, seed, Phase.generate)
        spent = processor_seconds() - began
        if spent > seconds:
            return None
        if failure:
            return machine, seed, spent


def measure_bug(bug, machines, options):
    """Prints the bug's row. Returns the steps after shrinking, or None if it is not found."""
    driver.defaults = driver.Defaults(bugs=[bug], out=options.out / bug)
    found = hunt(machines, options.seconds, options.seed)
    if not found:
        print(f"{bug:<32}  not found", flush=True)
        return None

    machine, seed, spent = found
    began = processor_seconds()
    failure = failure_of(machine, seed, Phase.generate, Phase.shrink)
    shrinking = processor_seconds() - began
    (note,) = (note for note in failure.__notes__ if note.startswith("Scenario: "))
    scenario = pathlib.Path(note.removeprefix("Scenario: "))
    steps = sum(step["do"] != "reject" for step in tomllib.loads(scenario.read_text())["step"])

    words = options.program, "run", scenario, "--set=bug=[]", "--no-shrink", "--jobs=1"
    needs_bug = subprocess.run(words, capture_output=True, check=False).returncode == 0
    text = str(failure).partition("\n")[0][:90] if needs_bug else "FAILS WITHOUT THE BUG TOO"
    row = f"{bug:<32}  {machine.__name__:<12}  {spent:>7.1f}  {shrinking:>9.1f}  {steps:>5}  {text}"
    print(row, flush=True)
    return steps if needs_bug else None


def measure_bugs(options):
    print(f"{'bug':<32}  {'machine':<12}  found s  shrinks s  steps  failure")
    counts = []
    for bug in options.bugs or (*KAFKA_BUGS, *ZOOKEEPER_BUGS):
        words = options.program, "run", "lock", "--check-only", "--bug", bug
        is_of_zookeeper = subprocess.run(words, capture_output=True, check=False).returncode == 0
        machines = [Lock] if is_of_zookeeper else [Log, Group, Transactions]
        counts.append(measure_bug(bug, machines, options))
    found = [count for count in counts if count is not None]
    short = sum(count <= STEPS_GOAL for count in found)
    print(
        f"{len(found)} of {len(counts)} found, {short} with at most {STEPS_GOAL} steps "
        f"(goal: {FOUND_GOAL} of 15). The reports are in {options.out}.\n"
    )


TIMED_SCENARIO = """
cluster.brokers = 3
topic = [{ name = "orders" }]
producer = [{ name = "writer" }]
consumer = [{ name = "reader" }]
"""
# No step waits, because a simulated wait is free and would raise the ratio at will.
OPERATIONS = [
    ("send", {"client": "writer", "topic": "orders"}),
    ("send", {"client": "writer", "topic": "orders", "count": 3}),
    ("read", {"topic": "orders"}),
    ("poll", {"client": "reader", "wait": "10ms"}),
]
RESTART = "kill", {"node": "leader of orders-0", "restart_after": "100ms"}


def seconds_of_an_example(count, is_real, has_restart):
    """Both worlds get the same examples, from the cluster's start to the end of its checks."""
    ran = []

    @hypothesis.seed(1)
    @hypothesis.settings(QUIET, max_examples=count, phases=[Phase.generate])
    @hypothesis.given(st.lists(st.sampled_from(OPERATIONS), min_size=20, max_size=20))
    def example(steps):
        steps = [*steps[:10], RESTART, *steps[11:]] if has_restart else steps
        with Driver(TIMED_SCENARIO, real=is_real) as cluster:
            for kind, keys in steps:
                cluster.do(kind, **keys)
        ran.append(steps)

    began = time.monotonic()
    example()
    return (time.monotonic() - began) / len(ran)


def measure_speed(options):
    driver.defaults = driver.Defaults(out=options.out / "speed")
    print(f"{'examples of 20 steps':<22}  simulated ms  real ms  ratio (goal: {SPEED_GOAL})")
    for name, has_restart in (("without a fault", False), ("with one restart", True)):
        simulated = seconds_of_an_example(options.examples, False, has_restart)
        real = seconds_of_an_example(options.examples, True, has_restart)
        row = (
            f"{name:<22}  {simulated * 1000:>12.1f}  {real * 1000:>7.0f}  {real / simulated:>5.0f}"
        )
        print(row, flush=True)


def main():
    parser = argparse.ArgumentParser(prog="./dev bench machines", description=__doc__)
    parser.add_argument("bugs", nargs="*", metavar="BUG", help="other bugs than the 15")
    parser.add_argument("--program", required=True)
    parser.add_argument("--only", choices=["bugs", "speed"])
    parser.add_argument("--seconds", type=float, default=120, help="of processor time for a bug")
    parser.add_argument("--seed", type=int, default=1, help="the first seed of Hypothesis")
    parser.add_argument("--examples", type=int, default=20, help="how many are timed")
    parser.add_argument("--out", type=pathlib.Path, help="the folder for the reports")
    options = parser.parse_args()
    options.out = options.out or pathlib.Path(tempfile.mkdtemp(prefix="faultline-machines-"))
    os.environ["FAULTLINE_PROGRAM"] = options.program
    if options.only != "speed":
        measure_bugs(options)
    if options.only != "bugs":
        measure_speed(options)


if __name__ == "__main__":
    main()
