"""Opens what earlier programs have stored with today's program, and compares all content with what
they read themselves. write_fixtures.py has made the files."""

import pytest

from compatibility.earlier import LEVELS, RELEASE
from compatibility.servers import in_own_network
from compatibility.write_fixtures import FIXTURES, read_results, unpack
from support.program import FAULTLINE, faultline

pytestmark = pytest.mark.ci

STORED = [tuple(file.name.split(".")[0].split("-")) for file in sorted(FIXTURES.iterdir())]
SERVERS = [(kind, commit) for kind, commit in STORED if kind != "results"]


def differences(stored, read, place=""):
    """A later program may add fields to a result, but must keep those that were there."""
    if isinstance(stored, dict) and isinstance(read, dict):
        pairs = [(f"{place}/{key}", value, read.get(key)) for key, value in stored.items()]
    elif isinstance(stored, list) and isinstance(read, list) and len(stored) == len(read):
        pairs = [(f"{place}/{n}", *pair) for n, pair in enumerate(zip(stored, read))]
    else:
        return [] if stored == read else [f"{place}: {stored!r} is read as {read!r}"]
    return [line for name, old, new in pairs for line in differences(old, new, name)]


def test_each_level_has_a_broker_and_a_cluster_and_the_release_has_all_kinds():
    assert {(kind, commit) for kind in ("broker", "cluster") for commit in LEVELS} <= set(STORED)
    kinds = [kind for kind, commit in STORED if commit == RELEASE]
    assert kinds == ["broker", "cluster", "results", "zookeeper"]


@pytest.mark.needs("ip")
@pytest.mark.parametrize("kind, commit", SERVERS)
def test_a_servers_data_open_whole_and_stay_so_after_the_upgrade(kind, commit, folder):
    stored = unpack(FIXTURES / f"{kind}-{commit}.tar.xz", folder)
    for _ in range(2):
        read = in_own_network("read", kind, LEVELS[commit], FAULTLINE, folder)
        assert read.keys() == stored.keys() and differences(stored, read) == []


@pytest.mark.parametrize("archive", sorted(FIXTURES.glob("results-*")), ids=lambda file: file.name)
def test_reports_histories_scenarios_and_a_hunt_open_whole(archive, folder):
    stored = unpack(archive, folder)
    read = read_results(FAULTLINE, folder)
    assert read.keys() == stored.keys() and differences(stored, read) == []

    saved = sorted(folder.rglob("*.toml"))
    assert len(saved) > 2
    faultline("run", "--check-only", *saved)
    # A seed gives another run in another version, so the replay may pass or fail.
    for report in folder.rglob("report.html"):
        assert faultline("run", report, "--no-shrink", status=None).returncode in (0, 1)
