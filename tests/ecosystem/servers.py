"""Other people's servers in the simulator: the findings of examples/servers."""

import subprocess

from applications import servers
from ecosystem.fixture import Unavailable, expect

SEEDS = 10


def fetch(server):
    if subprocess.run([*servers.with_server(server), "true"]).returncode != 0:
        raise Unavailable(f"examples/servers/with could not get {server}")


def nats(program, folder):
    fetch("nats")
    hunted = servers.call(program, "nats", "hunt", "--focus", servers.EXAMPLES / "nats/default.toml", "--first", "--out", folder)
    expect([cause["rule"] for cause in hunted["causes"]] == ["lost-message"], f"the hunt has found {hunted['causes']}")
    synced = servers.run(program, "nats", "nats/sync-always.toml", "--seeds", f"1..{SEEDS}")
    expect(synced["as_expected"], synced["headline"])
    return f"the loss is found in {hunted['runs']} runs; {SEEDS} seeds with sync_interval=always lose nothing"


def kafka(program, _folder):
    fetch("kafka")
    scenarios = sorted((servers.EXAMPLES / "kafka").glob("*.toml"))
    for scenario in scenarios:
        result = servers.run(program, "kafka", scenario)
        expect(result["as_expected"], f"{scenario.name}: {result['expectation']}")
    return f"{len(scenarios)} scenarios end as they expect"
