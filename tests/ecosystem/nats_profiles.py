"""Tests that each profile of examples/servers/nats passes, and finds a planted mistake."""

import json
import re
import shutil
from typing import NamedTuple

from applications import servers
from ecosystem.fixture import expect
from ecosystem.servers import fetch

EXAMPLE = "examples/servers/nats"


class Mistake(NamedTuple):
    file: str
    right: str
    wrong: str
    finding: str


TERMINATES_WHAT_IT_REFUSES = Mistake("worker.py", '"-NAK", ', '"+TERM refused", ', "lost-message")
EXTENDS_WHAT_IT_TERMINATES = Mistake("worker.py", '"+TERM", ', '"+WPI", ', "property-violated")
MISTAKES = {
    "redelivery": [TERMINATES_WHAT_IT_REFUSES, EXTENDS_WHAT_IT_TERMINATES],
    "work-queue": [TERMINATES_WHAT_IT_REFUSES],
    "deduplication": [
        Mistake("profiles/deduplication.toml", "600_000_000_000", "100_000_000", "duplicate")
    ],
    # These two show only if NATS has accepted a change of the replicas.
    "replicas": [
        Mistake("admin.py", "(REPLICA_COUNTS)}", '(REPLICA_COUNTS), "max_msgs": 5}', "lost-element")
    ],
    "consumer-replicas": [
        Mistake(
            "admin.py", "*REPLICA_COUNTS))}", '*REPLICA_COUNTS)), "max_deliver": 1}', "lost-message"
        )
    ],
    "mirrors": [
        Mistake(
            "profiles/mirrors.toml",
            'mirror = { name = "orders" }',
            'mirror = { name = "orders", opt_start_seq = 3 }',
            "lost-element",
        ),
        Mistake(
            "profiles/mirrors.toml",
            'filter_subject = "orders.b"',
            'filter_subject = "orders.*"',
            "duplicate-elements",
        ),
    ],
    "work-queue-mirror": [
        Mistake(
            "profiles/work-queue-mirror.toml",
            "3, mirror",
            "3, max_msgs = 5, mirror",
            "lost-element",
        )
    ],
}


def planted(mistake, name, folder):
    """Returns the profile in a copy of the example that has the mistake."""
    shutil.copytree(servers.ROOT / EXAMPLE, folder)
    text = (folder / mistake.file).read_text()
    expect(text.count(mistake.right) == 1, f"{mistake.file} must have {mistake.right} once")
    (folder / mistake.file).write_text(text.replace(mistake.right, mistake.wrong))
    scenario = folder / f"profiles/{name}.toml"
    scenario.write_text(scenario.read_text().replace(f'"{EXAMPLE}/', f'"{folder}/'))
    return scenario


def profile(name, program, folder):
    fetch("nats")
    # With one replica, a crash can show the bugs of examples/findings.
    replicated = "--set", 'program[1].environment.FEWEST_REPLICAS="3"'
    result = servers.run(program, "nats", f"nats/profiles/{name}.toml", *replicated)
    expect(result["status"] == 0, f"status {result['status']}: {result['seeds']}")

    without_faults = "--set", "duration=15s", "--set", "chaos.intensity=0"
    for number, mistake in enumerate(MISTAKES[name]):
        scenario = planted(mistake, name, folder / f"mistake-{number}")
        result = servers.run(program, "nats", scenario, *without_faults)
        expect(
            result["status"] == 1 and f'"{mistake.finding}"' in json.dumps(result["seeds"]),
            f"with {mistake.wrong}, expected {mistake.finding}: {result['seeds']}",
        )
        # If NATS refuses the changed stream, everything is lost, which shows nothing of the check.
        expect(not re.match(r"(\d+) of \1 ", result["headline"]), result["headline"])
    return "it passes, and finds " + ", ".join(one.finding for one in MISTAKES[name])
