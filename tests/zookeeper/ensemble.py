"""Runs servers of Faultline or of Apache ZooKeeper on loopback. Both start from the same files;
only the command differs."""

import contextlib
import re
import socket
import subprocess

from bench.versus.clusters import Cluster, Failed, wait_for
from bench.versus.java import fetch_jars
from zookeeper import wire

ZOOKEEPER_VERSION = "3.9.4"
# The server, and what its command line and its metrics need without saying so.
ZOOKEEPER = (
    f"org.apache.zookeeper:zookeeper:{ZOOKEEPER_VERSION}",
    "commons-cli:commons-cli:1.5.0",
    "io.dropwizard.metrics:metrics-core:4.1.12.1",
    "org.xerial.snappy:snappy-java:1.1.10.5",
)
SUPER = "super:test"
SETTINGS = (
    "tickTime=2000",
    "initLimit=10",
    "syncLimit=5",
    "4lw.commands.whitelist=*",
    "maxClientCnxns=0",
    "admin.enableServer=false",
    "extendedTypesEnabled=true",
    "DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=",
)


def faultline_command(program):
    return [program, "zookeeper", "--config"]


def apache_command(*options):
    return [
        "java",
        "-Xmx2G",
        *options,
        "-Dznode.container.checkIntervalMs=1000",
        "-cp",
        fetch_jars(ZOOKEEPER).class_path,
        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
    ]


def reserve_port():
    """A socket that is bound and does not listen. A server can bind its port too, but the kernel
    gives it to no other process."""
    reservation = socket.socket()
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    return reservation


class Ensemble(Cluster):
    """`command` gets the path of a zoo.cfg. One node is a standalone server. `key` is the content
    of a cluster key's file."""

    def __init__(self, command, directory, settings=(), nodes=(1, 2, 3), observers=(), key=None):
        super().__init__(
            None, directory, (*SETTINGS, "znode.container.checkIntervalMs=1000", *settings), nodes
        )
        self.command, self.processes, self.key = command, {}, key
        self.reservations = [reserve_port() for _ in range(3 * len(nodes))]
        addresses = (
            f"127.0.0.1:{reservation.getsockname()[1]}" for reservation in self.reservations
        )
        self.addresses = {node: next(addresses) for node in nodes}
        self.lines = {
            node: f"server.{node}={next(addresses)}:{next(addresses).split(':')[1]}:"
            f"{'observer' if node in observers else 'participant'};{self.addresses[node]}"
            for node in nodes
        }
        for node in nodes:
            self.configure(node, nodes)

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, *_):
        self.close()

    def data(self, node):
        return self.directory / f"zookeeper-{node}"

    def log(self, node):
        return (self.directory / f"zookeeper-{node}.log").read_text()

    def configure(self, node, members):
        self.data(node).mkdir(parents=True, exist_ok=True)
        (self.data(node) / "myid").write_text(f"{node}\n")
        if self.key:
            (self.data(node) / "cluster.key").write_text(self.key)
        lines = [
            f"dataDir={self.data(node)}",
            *self.settings,
            *(self.lines[member] for member in members),
        ]
        (self.directory / f"zoo-{node}.cfg").write_text("".join(f"{line}\n" for line in lines))

    def start(self, nodes=None):
        for node in nodes or self.nodes:
            self.launch(node)
        for node in nodes or self.nodes:
            self.await_mode(node)

    def start_again(self, node):
        self.start([node])

    def launch(self, node):
        with open(self.directory / f"zookeeper-{node}.log", "a") as log:
            self.processes[node] = subprocess.Popen(
                [*self.command, self.directory / f"zoo-{node}.cfg"], stdout=log, stderr=log
            )
        self.pids[node] = self.processes[node].pid

    def kill(self, *nodes):
        for node in nodes:
            self.processes[node].kill()
        for node in nodes:
            self.processes[node].wait()

    def close(self):
        self.kill(*self.processes)
        for reservation in self.reservations:
            reservation.close()

    def mode(self, node):
        """leader, follower, observer or standalone; None if the server does not serve."""
        with contextlib.suppress(OSError):
            return (
                re.search(r"Mode: (\w+)", wire.four_letters(self.addresses[node], "srvr"))
                or [None, None]
            )[1]

    def await_mode(self, node):
        wait_for(
            f"server {node} to serve",
            lambda: self.mode(node) or self.processes[node].poll() is not None,
            0.02,
        )
        if self.processes[node].poll() is not None:
            raise Failed(f"server {node} has ended: {self.log(node)[-500:]}")

    def leader(self):
        return wait_for(
            "a leader",
            lambda: [node for node in self.nodes if self.mode(node) in ("leader", "standalone")],
        )[0]

    def monitor(self, node):
        return dict(
            line.split("\t")
            for line in wire.four_letters(self.addresses[node], "mntr").splitlines()
            if "\t" in line
        )

    def session(self, node=1, **options):
        """Waits until the server gives one."""

        def attempt():
            with contextlib.suppress(OSError):
                return wire.Session(self.addresses[node], **options)

        return wait_for(f"a session on server {node}", attempt, 0.005)
