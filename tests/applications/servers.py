"""Runs the scenarios of examples/servers, whose servers are other people's programs."""

import json
import pathlib
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "examples/servers"


def with_server(server):
    """The words in front of a command that needs "nats" or "kafka"."""
    return [EXAMPLES / "with", server] if server else []


def call(program, server, *words):
    """Returns: what the command prints with --json, and its `status`."""
    done = subprocess.run(
        [*with_server(server), program, *map(str, words), "--json"],
        cwd=ROOT,
        capture_output=True,
        text=True,
    )
    if not done.stdout:
        raise subprocess.CalledProcessError(done.returncode, done.args, stderr=done.stderr)
    return json.loads(done.stdout) | {"status": done.returncode}


def run(program, server, scenario, *options):
    return call(program, server, "run", EXAMPLES / scenario, "--no-shrink", *options)


def repeating_seeds(program, server, scenario, seeds, *options):
    """Runs each seed twice. Returns: how many gave the same hash both times."""
    first, second = (
        run(program, server, scenario, "--seeds", f"1..{seeds}", *options)["seeds"]
        for _ in range(2)
    )
    return sum(one["hash"] == other["hash"] for one, other in zip(first, second))
