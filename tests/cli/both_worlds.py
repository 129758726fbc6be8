"""both_worlds.py PROGRAM: runs built-in scenarios simulated and on real processes, and fails if a
verdict differs. It prints the table of docs/testing/real-runs.md."""

import json
import pathlib
import subprocess
import sys

PROGRAM = sys.argv[1]
SCENARIOS = pathlib.Path(__file__).parents[2] / "scenarios"
NAMES = (
    "replication/acks-1-loss",
    "replication/fast-failover",
    "replication/paused-leader",
    "network/isolated-leader",
    "groups/paused-consumer",
    "transactions/zombie-producer",
    "zookeeper/isolated-leader",
    "zookeeper/flaky-network",
)


def result_of(name, *options):
    command = [PROGRAM, "run", SCENARIOS / f"{name}.toml", "--no-shrink", "--json", *options]
    ran = subprocess.run(command, capture_output=True, text=True)
    assert ran.returncode == 0, ran.stderr
    result = json.loads(ran.stdout)
    service = result["seeds"][0]["service"]
    return {
        "verdict": next(
            line for line in ran.stderr.splitlines() if ": " in line and "progress" not in line
        ).split(":")[0],
        "lost": sum(result["impact"][acks]["lost"] for acks in ("acks_all", "acks_1")),
        "writes": f"{service['write_outage_ns'] / 1e9:.2f} s",
        "reads": f"{service['read_outage_ns'] / 1e9:.2f} s" if service["has_readers"] else "-",
    }


print("| scenario | verdict in both | records lost | longest time without writes | without reads |")
print("|---|---|---|---|---|")
for name in NAMES:
    simulated, real = result_of(name), result_of(name, "--real")
    assert simulated["verdict"] == real["verdict"], (name, simulated, real)
    cells = (f"{simulated[key]} / {real[key]}" for key in ("lost", "writes", "reads"))
    print(f"| {name} | {real['verdict']} | {' | '.join(cells)} |", flush=True)
