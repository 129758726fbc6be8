"""Tests that built-in scenarios get the same verdict simulated and on real processes. With `-s`,
pytest shows the losses and outages of each in both worlds."""

import pytest

from support.program import SCENARIOS, faultline

pytestmark = pytest.mark.nightly


NAMES = (
    "replication/acks-1-loss",
    "replication/fast-failover",
    "replication/paused-leader",
    "network/isolated-leader",
    "groups/paused-consumer",
    "transactions/zombie-producer",
    "shares/share-crashes",
    "zookeeper/isolated-leader",
    "zookeeper/flaky-network",
    "zookeeper/lock-without-fencing",
    "zookeeper/watchers",
    "replication/retention-by-time",
)


def result_of(name, *options):
    ran = faultline("run", SCENARIOS / f"{name}.toml", "--no-shrink", "--json", *options)
    result = ran.json
    service = result["seeds"][0]["service"]
    return {
        "verdict": next(
            line for line in ran.stderr.splitlines() if ": " in line and "progress" not in line
        ).split(":")[0],
        "lost": sum(result["impact"][acks]["lost"] for acks in ("acks_all", "acks_1")),
        "writes": f"{service['write_outage_ns'] / 1e9:.2f} s",
        "reads": f"{service['read_outage_ns'] / 1e9:.2f} s" if service["has_readers"] else "-",
    }


@pytest.mark.parametrize("name", NAMES)
def test_the_verdict_is_the_same(name, folder):
    simulated, real = result_of(name), result_of(name, "--real")
    assert simulated["verdict"] == real["verdict"]
    cells = (f"{simulated[key]} / {real[key]}" for key in ("lost", "writes", "reads"))
    print(f"| {name} | {real['verdict']} | {' | '.join(cells)} |")
