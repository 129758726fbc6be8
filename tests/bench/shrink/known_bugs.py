"""Loads the scenarios of the known bugs with their written faults, and searches for a seed
that fails."""

import dataclasses
import json
import pathlib
import subprocess
import tomllib

HERE = pathlib.Path(__file__).resolve().parent
KNOWN_BUGS = HERE.parents[2] / "scenarios" / "known-bugs"


@dataclasses.dataclass
class KnownBug:
    name: str
    file: str
    rule: str
    faults: list | None  # as written; None if there is no such scenario
    settings: list

    def written(self):
        """The arguments of `run`, `shrink` and `why` for the written scenario."""
        tables = (
            "{" + ", ".join(f"{key} = {json.dumps(value)}" for key, value in fault.items()) + "}"
            for fault in self.faults
        )
        settings = ["chaos={}", f"fault=[{', '.join(tables)}]", *self.settings]
        return [self.file, *(f"--set={setting}" for setting in settings)]


def all_known_bugs():
    written = tomllib.loads((HERE / "written.toml").read_text())
    for file in sorted(KNOWN_BUGS.glob("*.toml")):
        entry = written.get(file.stem, {})
        rule = entry.get("rule") or tomllib.loads(file.read_text())["expect"]["finding"]
        yield KnownBug(file.stem, str(file), rule, entry.get("faults"), entry.get("set", []))


def ask(program, *arguments):
    ran = subprocess.run([program, *map(str, arguments), "--json"], capture_output=True, text=True)
    if not ran.stdout:
        raise RuntimeError(f"{arguments}: {ran.stderr}")
    return json.loads(ran.stdout)


def failing_seed(program, scenario, rule, most=1000):
    """The first seed under which `rule` fails, or None."""
    first = 1
    while first <= most:
        last = first + min(first, 31)
        for seed in ask(program, "run", *scenario, "--no-shrink", "--seeds", f"{first}..{last}")[
            "seeds"
        ]:
            if any(anomaly["name"] == rule for anomaly in seed.get("anomalies", [])):
                return seed["seed"]
        first = last + 1
    return None
