"""Provides the outcomes on Apache Kafka. They are either read from kafka.json, or measured and
stored in build/fidelity."""

import itertools
import json
import shutil
import sys
from dataclasses import astuple
from pathlib import Path

from bench.fidelity.events import Events
from bench.fidelity.experiments import Outcome
from bench.fidelity.real import Run, started_cluster
from bench.fidelity.simulated import simulate_kafka
from bench.versus.clusters import Failed
from bench.versus.java import BUILD, KAFKA_VERSION

HOME = BUILD / "fidelity" / KAFKA_VERSION
RECORD = Path(__file__).with_name("kafka.json")
STALL_SECONDS_MAX = 0.5  # half of the smallest difference that counts
ATTEMPTS = 3


def folder_of(experiment):
    return HOME / f"{experiment.name}-{experiment.digest()}"


def is_measured(folder):
    return (folder / "run.json").exists() and Events(folder).longest_stall() <= STALL_SECONDS_MAX


def measure_once(cluster, experiment, folder):
    for _ in range(ATTEMPTS):
        Run(cluster, experiment.scenario, folder).perform()
        if is_measured(folder):
            return Events(folder).outcome()
        print(
            f"{experiment.name}: the machine stalled for {Events(folder).longest_stall():.1f} s; "
            "the run does not count",
            file=sys.stderr,
        )
    raise Failed(
        f"the machine stalled in {ATTEMPTS} runs in a row; try again when it has less to do"
    )


def measure(program, experiments, runs):
    """Returns the outcomes by the experiment's name."""
    in_simulator = {
        each.name: simulate_kafka(program, each, runs) for each in experiments if each.has_program()
    }
    return in_simulator | measure_processes(
        program, [each for each in experiments if not each.has_program()], runs
    )


def measure_processes(program, experiments, runs):
    """Makes only the runs that are missing."""
    folders = {
        each: [folder_of(each) / str(index + 1) for index in range(runs)] for each in experiments
    }
    missing = [
        (each, folder)
        for each in experiments
        for folder in folders[each]
        if not is_measured(folder)
    ]
    missing.sort(key=lambda run: json.dumps(run[0].scenario["cluster"]))
    done = itertools.count(1)
    for table, group in itertools.groupby(missing, key=lambda run: run[0].scenario["cluster"]):
        print(f"starting Apache Kafka {KAFKA_VERSION}; a run takes about a minute", file=sys.stderr)
        with started_cluster(program, table, HOME / "cluster") as cluster:
            for experiment, folder in group:
                outcome = measure_once(cluster, experiment, folder)
                print(
                    f"{next(done)} of {len(missing)}, {experiment.name}: {outcome.write_outage} s "
                    f"without writes, {outcome.read_outage} s without reads, {outcome.lost} "
                    "records lost",
                    file=sys.stderr,
                )
    return {
        each.name: [Events(folder).outcome() for folder in folders[each]] for each in experiments
    }


def forget(experiments):
    for experiment in experiments:
        shutil.rmtree(folder_of(experiment), ignore_errors=True)


def record(experiments, outcomes):
    """Writes a line for each experiment, and keeps the lines of the others."""
    entries = json.loads(RECORD.read_text()) if RECORD.exists() else {}
    for each in experiments:
        entries[each.name] = {
            "kafka": KAFKA_VERSION,
            "scenario": each.digest(),
            "runs": list(map(astuple, outcomes[each.name])),
        }
    RECORD.write_text(
        "{\n"
        + ",\n".join(f'  "{name}": {json.dumps(entries[name])}' for name in sorted(entries))
        + "\n}\n"
    )


def recorded(experiments):
    entries = json.loads(RECORD.read_text())
    for each in experiments:
        if entries.get(each.name, {}).get("scenario") != each.digest():
            raise Failed(
                f"{RECORD.name} has no runs of {each.path.name} as it is now: ./dev bench "
                f"fidelity {each.name} --record"
            )
    return {
        each.name: [Outcome(*run) for run in entries[each.name]["runs"]] for each in experiments
    }
