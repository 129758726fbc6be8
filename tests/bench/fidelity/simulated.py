"""Runs an experiment in the simulator."""

import json
import subprocess

from bench.fidelity.experiments import ROOT, Outcome, seconds
from bench.versus.clusters import Failed

# A simulated cluster always takes about the same time to start, so a fault at a fixed time would
# meet the heartbeats of brokers and members in one phase. The runs delay their faults by even steps
# up to this time, as real.py does by a random time.
PHASES_MS = 3000


def simulate(program, experiment, runs):
    """With Faultline's broker."""
    return run_seeds([program, "run", "--set=cluster.program={}"], experiment, runs)


def simulate_kafka(program, experiment, runs):
    """With the brokers that the scenario names."""
    return run_seeds([ROOT / "examples/servers/with", "kafka", program, "run"], experiment, runs)


def run_seeds(beginning, experiment, runs):
    return [
        run_seed(beginning, experiment, index + 1, index * PHASES_MS // runs)
        for index in range(runs)
    ]


def run_seed(beginning, experiment, seed, delay_ms):
    times = {
        f"fault[{index}].at": fault["at"]
        for index, fault in enumerate(experiment.scenario["fault"])
    }
    times["duration"] = experiment.scenario["duration"]
    delays = [
        f"--set={key}={round(seconds(time) * 1000) + delay_ms}ms" for key, time in times.items()
    ]
    expect = experiment.scenario.get("expect", {})
    findings = [expect["finding"], *expect["also"]] if "also" in expect else []
    only_counted = [
        "--set=expect={}",
        "--set=checks.forbid=[]",
        f"--set=checks.tolerate={json.dumps(findings)}",
    ]
    command = [
        *map(str, beginning),
        str(experiment.path),
        "--seed",
        str(seed),
        *delays,
        *only_counted,
        "--no-shrink",
        "--json",
    ]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    if done.returncode != 0:
        raise Failed(
            f"`{' '.join(command)}` ended with {done.returncode}: {done.stderr or done.stdout}"
        )
    result = json.loads(done.stdout)["seeds"][0]
    writes, reads = (
        round(result["service"][key] / 1e9, 2) for key in ("write_outage_ns", "read_outage_ns")
    )
    return Outcome(
        writes,
        reads,
        sum(loss["lost"] for kind, loss in result["impact"].items() if kind.startswith("acks")),
    )
