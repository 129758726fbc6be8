"""Tests other people's servers in the simulator: the findings of examples/servers."""

import json
import subprocess
import sys

from applications import servers
from ecosystem.fixture import Unavailable, expect

SEEDS = 10
DATABASE_SEEDS = 20
# With this variable the server does not sync before it responds.
UNSAFE = {
    "postgres": "SYNCHRONOUS_COMMIT=off",
    "redis": "APPENDFSYNC=everysec",
    "etcd": "ETCD_UNSAFE_NO_FSYNC=true",
    "rabbitmq": None,
}


def fetch(server):
    if subprocess.run([*servers.with_server(server), "true"]).returncode != 0:
        raise Unavailable(f"examples/servers/with could not get {server}")


def nats(program, folder):
    fetch("nats")
    hunted = servers.call(
        program,
        "nats",
        "hunt",
        "--focus",
        servers.EXAMPLES / "nats/default.toml",
        "--first",
        "--jobs=1",  # A stream that is lost before its first message shows as no-progress.
        "--out",
        folder,
    )
    expect(
        [cause["rule"] for cause in hunted["causes"]] == ["unseen"],
        f"the hunt has found {hunted['causes']}",
    )
    synced = servers.run(program, "nats", "nats/sync-always.toml", "--seeds", f"1..{SEEDS}")
    expect(synced["as_expected"], synced["headline"])
    return (
        f"the loss is found in {hunted['runs']} runs; {SEEDS} seeds with sync_interval=always lose "
        "nothing"
    )


def kafka(program, _folder):
    fetch("kafka")
    scenarios = sorted((servers.EXAMPLES / "kafka").rglob("*.toml"))
    # A profile has no servers of its own.
    scenarios = [one for one in scenarios if "cluster.program" in one.read_text()]
    for scenario in scenarios:
        # A power loss sometimes keeps all unsynced data, so one seed may lose nothing.
        seeds = "1..3" if scenario.stem == "all-lose-power" else "1"
        result = servers.run(program, "kafka", scenario, "--seeds", seeds)
        expect(result["as_expected"], f"{scenario.name}: {result['expectation']}")
    return f"{len(scenarios)} scenarios end as they expect"


def kafka_releases(program, folder):
    """Runs one pair of the benchmark of releases."""
    script = servers.ROOT / "tests/bench/releases"
    words = ["--program", program, "--state", folder, "--json", "KAFKA-19888"]
    done = subprocess.run([sys.executable, script, *map(str, words)], stdout=subprocess.PIPE)
    expect(done.returncode == 0, "the benchmark of releases has failed")
    (bug,) = json.loads(done.stdout)
    expect(bug["result"] == "found", f"KAFKA-19888: {bug['result']}")
    return f"KAFKA-19888 is found in {bug['minutes']:.1f} processor minutes"


def artemis(program, _folder):
    fetch("artemis")
    for scenario in "power-loss", "replicated":
        result = servers.run(program, "artemis", f"artemis/{scenario}.toml", "--seeds", "1..2")
        expect(result["status"] == 0, f"{scenario}: {result['headline']}")

    # A power loss sometimes keeps all unsynced data, so one seed may lose nothing.
    unsynced = "--set", 'program[0].environment.JOURNAL_DATASYNC="false"', "--seeds", "1..3"
    result = servers.run(program, "artemis", "artemis/power-loss.toml", *unsynced)
    expect("lost-element" in json.dumps(result), f"without syncs: {result['headline']}")
    return "a broker and a replicated pair lose nothing; without syncs the broker loses messages"


def database(name, program, _folder):
    fetch(name)
    scenario = f"{name}/power-loss.toml"
    safe = servers.run(program, name, scenario, "--seeds", DATABASE_SEEDS)
    expect(safe["as_expected"], safe["headline"])
    if not UNSAFE[name]:
        return f"{DATABASE_SEEDS} seeds are valid"

    unsafe = servers.run(
        program, name, scenario, "--seeds", 3, "--set", f"program[0].environment.{UNSAFE[name]}"
    )
    # etcd loses too much to start again.
    found = str(unsafe["seeds"])
    expect(
        "lost-element" in found or "fault of its disk" in found,
        f"the unsafe server has lost nothing: {unsafe['headline']}",
    )
    return f"{DATABASE_SEEDS} seeds are valid, and the unsafe server loses data"
