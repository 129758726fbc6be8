"""Writes a server's data with one program, or reads them with another. The data hold addresses, so
this runs in a network namespace, in which all ports are free.

usage: python3 -m compatibility.servers write|read KIND LEVEL PROGRAM FOLDER

It prints the content as JSON."""

import contextlib
import json
import pathlib
import subprocess
import sys

from kazoo.client import KazooClient
from kazoo.security import make_digest_acl

from compatibility import broker_content
from support.program import ROOT, faultline

BROKER, ZOOKEEPER = "127.0.0.1:9092", "127.0.0.1:2181"


def in_own_network(*words):
    """Runs this module, and returns the content. Its servers end with it."""
    unshare = "unshare", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc"
    script = 'ip link set lo up && "$@"'
    module = sys.executable, "-B", "-m", "compatibility.servers"
    return faultline(
        "sh", "-c", script, "sh", *module, *words, program=unshare, cwd=ROOT / "tests"
    ).json


def broker_settings(level):
    settings = ["log.retention.ms=-1", "metadata.log.max.record.bytes.between.snapshots=1024"]
    if level >= 2:
        settings += [*broker_content.LASTING, "log.cleaner.backoff.ms=100"]
        settings += ["offsets.topic.num.partitions=2", "transaction.state.log.num.partitions=2"]
        settings += ["group.initial.rebalance.delay.ms=0"]
    if level >= 3:
        settings += [
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
        ]
        settings += ["super.users=User:ANONYMOUS"]
    return settings


@contextlib.contextmanager
def running(program, *words):
    """The server is killed, so the next start has to recover."""
    with subprocess.Popen([program, *words], stdout=subprocess.PIPE, text=True) as server:
        try:
            assert any("ready on" in line for line in server.stdout), "the server did not start"
            yield
        finally:
            server.kill()


def broker(program, level, folder):
    file = folder / "server.properties"
    if not file.exists():
        file.write_text("".join(f"{line}\n" for line in broker_settings(level)))
    words = "--config", file, "--data", folder / "data", "--listen", BROKER
    return running(program, "broker", *words)


@contextlib.contextmanager
def cluster(program, level, folder):
    """The brokers shut down cleanly."""
    words = []
    if not (folder / "cluster.json").exists():
        has_set = "--set" in faultline("cluster", "up", "--help", program=[program]).stdout
        option = "--set" if has_set else "--config"
        words = [
            "--port",
            9092,
            *(word for one in broker_settings(level) for word in (option, one)),
        ]
    faultline("cluster", "up", "--dir", folder, *words, program=[program])
    yield
    faultline("cluster", "down", "--dir", folder, program=[program])


def broker_data(action, start, level, program, folder):
    def call(line):
        ran = faultline(*line.split(), "-b", BROKER, program=[program])
        return ran.json if "--json" in line else None

    with start(program, level, folder):
        if action == "write":
            broker_content.fill(BROKER, level, call)
        return broker_content.read(BROKER, level, call)


def fill_tree(client):
    client.create("/app/config", b"first", makepath=True)
    client.set("/app/config", b"\0\xff second")
    client.create("/app/private", b"hidden", acl=[make_digest_acl("owner", "word", all=True)])
    client.create("/app/gone")
    client.delete("/app/gone")
    for number in range(30):
        client.create("/queue/job-", b"%d" % number, sequence=True, makepath=True)
    together = client.transaction()
    together.create("/app/zürich", b"")
    together.set_data("/queue", b"30 jobs")
    together.commit()


def read_tree(client, path):
    data, stat = client.get(path)
    acls = [[acl.perms, *acl.id] for acl in client.get_acls(path)[0]]
    yield path, [repr(data), list(stat), acls]
    for child in sorted(set(client.get_children(path)) - {"zookeeper"}):
        yield from read_tree(client, f"{path.rstrip('/')}/{child}")


def zookeeper_data(action, program, folder):
    file = folder / "zoo.cfg"
    if not file.exists():
        file.write_text("snapshotAfterBytes=4096\n")  # So the data have a snapshot and a log.
    words = "--config", file, "--data", folder / "data", "--listen", ZOOKEEPER
    with running(program, "zookeeper", *words):
        client = KazooClient(ZOOKEEPER, auth_data=[("digest", "owner:word")])
        client.start()
        if action == "write":
            fill_tree(client)
        content = dict(read_tree(client, "/"))
        client.stop()
        return content


def main(action, kind, level, program, folder):
    if kind == "zookeeper":
        return zookeeper_data(action, program, pathlib.Path(folder))
    start = {"broker": broker, "cluster": cluster}[kind]
    return broker_data(action, start, int(level), program, pathlib.Path(folder))


if __name__ == "__main__":
    print(json.dumps(main(*sys.argv[1:])))
