"""Tests that other users of the machine can read no password, and reach no port unasked."""

import contextlib
import json
import os
import pathlib

import pytest

from support.program import ANY_STATUS, faultline


def run(*words, **options):
    return faultline(*words, umask=0, **options)


def open_to_others(folder):
    return [path for path in (folder, *folder.rglob("*")) if path.stat().st_mode & 0o077]


def listening_ports(pid):
    sockets = {os.readlink(link) for link in pathlib.Path(f"/proc/{pid}/fd").iterdir()}
    tables = (pathlib.Path(f"/proc/{pid}/net/{name}") for name in ("tcp", "tcp6"))
    rows = (line.split() for it in tables if it.exists() for line in it.read_text().splitlines())
    return {
        int(row[1][-4:], 16) for row in rows if row[3] == "0A" and f"socket:[{row[9]}]" in sockets
    }


@contextlib.contextmanager
def cluster(directory, *words):
    """Yields the first node of `status`."""
    try:
        run("cluster", "up", "--dir", directory, *words)
        yield run("cluster", "status", "--dir", directory, "--json").json["nodes"][0]
    finally:
        run("cluster", "down", "--dir", directory, status=ANY_STATUS)


def test_a_cluster_is_private_from_its_creation(folder):
    with cluster("c", "--brokers=1", "--zookeeper=1", "--proxy"):
        assert open_to_others(folder / "c") == []


@pytest.mark.ci
def test_a_secure_cluster_serves_metrics_only_on_request(folder):
    with cluster("c", "--brokers=1", "--secure") as node:
        assert node["metrics"] is None
        assert len(listening_ports(node["pid"])) == 2
    with cluster("c", "--metrics") as node:
        assert int(node["metrics"].split(":")[1]) in listening_ports(node["pid"])


@pytest.mark.ci
def test_a_cluster_of_the_first_release_becomes_private_and_closes_its_metrics(folder):
    with cluster("c", "--brokers=1", "--secure"):
        run("topic", "create", "kept", "--command-config", "c/client.properties")
    state = json.loads((folder / "c/cluster.json").read_text())
    state.pop("metrics", None)
    state["nodes"][0]["metrics_port"] = 9
    (folder / "c/cluster.json").write_text(json.dumps(state))
    for path in folder / "c", *(folder / "c").rglob("*"):
        path.chmod(0o755 if path.is_dir() else 0o644)

    run("cluster", "status", "--dir", "c")
    names = ".", "cluster.json", "node-1", "node-1/server.properties", "node-1/data"
    assert {folder / "c" / name for name in names}.isdisjoint(open_to_others(folder / "c"))
    with cluster("c") as node:
        assert len(listening_ports(node["pid"])) == 2
        assert "kept" in run("topic", "list", "--command-config", "c/client.properties").stdout
    data = folder / "c/node-1/data"
    assert {data / "quorum", data / "bootstrap.users"}.isdisjoint(open_to_others(data))


@pytest.mark.ci
def test_a_directory_with_other_files_keeps_its_mode(folder):
    (folder / "notes.txt").write_text("for all")
    folder.chmod(0o755)
    with cluster(".", "--brokers=1"):
        assert set(open_to_others(folder)) == {folder, folder / "notes.txt"}


@pytest.mark.parametrize("option", ["--brokers", "--controllers"])
def test_too_many_nodes_are_refused_before_anything_is_written(option, folder):
    # The unknown setting ends a program that has no limit.
    ran = run("cluster", "up", "--dir=c", option, 101, "--set=unknown=1", status=2)
    assert f"{option}: Value 101 not in range" in ran.stderr
    assert not (folder / "c").exists()


def test_format_reads_its_users_from_a_file_and_writes_private_files(folder):
    def format_into(data, *words, **options):
        words = "--data", data, "--node-id=1", "--cluster-id=c", "--standalone", *words
        return run("format", *words, **options)

    users = [f"SCRAM-SHA-256=[name={name},password=secret,salt=c2FsdA==]" for name in "ab"]
    format_into("given", *(f"--add-scram={user}" for user in users))
    assert open_to_others(folder / "given") == []

    (folder / "users").write_text("\r\n".join(users) + "\n\n")
    format_into("file", "--add-scram-file=users")
    format_into("stdin", "--add-scram", users[0], "--add-scram-file", "-", input=users[1])
    written = {
        (folder / data / "bootstrap.users").read_bytes() for data in ("given", "file", "stdin")
    }
    assert len(written) == 1

    assert (
        "expected a line" in format_into("none", "--add-scram-file=-", input="\n", status=2).stderr
    )
    assert not (folder / "none").exists()
