"""The experiments: the files of scenarios/fidelity. The simulator runs them, and real.py takes its parameters from them."""

import hashlib
import json
import re
import tomllib
from dataclasses import dataclass
from pathlib import Path

FOLDER = Path(__file__).resolve().parents[3] / "scenarios" / "fidelity"


@dataclass
class Outcome:
    """Of one run, on either side. The outages are in seconds."""

    write_outage: float
    read_outage: float
    lost: int  # acknowledged records


class Experiment:
    def __init__(self, path):
        self.path, self.name, self.scenario = path, path.stem, tomllib.loads(path.read_text())

    def digest(self):
        """Changes with the scenario's values, but not with its comments. A measurement holds for one digest."""
        return hashlib.sha256(json.dumps(self.scenario, sort_keys=True).encode()).hexdigest()[:8]


def all_experiments():
    return [Experiment(path) for path in sorted(FOLDER.glob("*.toml"), key=lambda path: path.stem)]


def seconds(duration):
    """Of "20ms" or "10s"."""
    number, unit = re.fullmatch(r"(\d+)(ms|s)", duration).groups()
    return int(number) / (1000 if unit == "ms" else 1)
