"""Loads the experiments from scenarios/fidelity and examples/servers/kafka. real.py takes its
parameters from the files of scenarios/fidelity."""

import copy
import hashlib
import json
import re
import tomllib
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
FOLDERS = (ROOT / "scenarios/fidelity", ROOT / "examples/servers/kafka")


@dataclass
class Outcome:
    """Of one run, on either side. The outages are in seconds."""

    write_outage: float
    read_outage: float
    lost: int  # acknowledged records


class Experiment:
    def __init__(self, path):
        self.path, self.name, self.scenario = path, path.stem, tomllib.loads(path.read_text())

    def has_program(self):
        """Kafka's own binaries run in the simulator, because the faults cannot be made on one real
        machine."""
        return "program" in self.scenario["cluster"]

    def digest(self):
        """Changes with the scenario's values, but not with its comments. A measurement holds for
        one digest. How the program finds its jars is no part of that."""
        scenario = copy.deepcopy(self.scenario)
        scenario["cluster"].get("program", {}).pop("mounts", None)
        return hashlib.sha256(json.dumps(scenario, sort_keys=True).encode()).hexdigest()[:8]


def all_experiments():
    return [
        Experiment(path)
        for folder in FOLDERS
        for path in sorted(folder.glob("*.toml"), key=lambda path: path.stem)
        if "fault" in tomllib.loads(path.read_text())  # cluster.toml only describes the brokers.
    ]


def seconds(duration):
    """Of "20ms" or "10s"."""
    number, unit = re.fullmatch(r"(\d+)(ms|s)", duration).groups()
    return int(number) / (1000 if unit == "ms" else 1)
