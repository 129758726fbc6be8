"""Runs three processes of Faultline or Apache Kafka on loopback. Each is both broker and
controller. The ecosystem tests use these clusters too.

The two systems differ in how a process is started. Everything else goes through Kafka's protocol,
by the same commands for both.
"""

import contextlib
import ctypes
import json
import os
import socket
import subprocess
import time
from pathlib import Path

NODES = (1, 2, 3)
PARTITIONS = 6
TIMEOUT_SECONDS = 120


class Failed(Exception):
    """A measurement cannot go on, or a test has found a fault."""


def run(*command):
    """Returns what the command printed."""
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True)
    if done.returncode != 0:
        raise Failed(
            f"`{' '.join(done.args)}` ended with {done.returncode}: {done.stderr or done.stdout}"
        )
    return done.stdout


def wait_for(what, attempt, interval=0.05):
    """Calls `attempt` until it returns something true, and returns that. An attempt may raise
    Failed."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    last = ""
    while time.monotonic() < deadline:
        try:
            if result := attempt():
                return result
        except Failed as failure:
            last = f"; {failure}"
        time.sleep(interval)
    raise Failed(f"waited {TIMEOUT_SECONDS} s for {what}{last}")


def processor_seconds(pid):
    """Of all threads of a process, in user and kernel mode."""
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) != 0:
        raise Failed(f"process {pid} has ended")
    return time.clock_gettime(clock.value)


def resident_bytes(pid):
    return int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")


class Cluster:
    """A subclass has start(), start_again(node) and close(), and keeps `addresses` and `pids`, both
    by node."""

    kcat_options = ()  # with which kcat is let in

    def __init__(self, program, directory, settings=(), nodes=NODES):
        """`settings` are KEY=VALUE, for all nodes."""
        self.program, self.directory, self.settings, self.nodes = (
            program,
            Path(directory),
            settings,
            nodes,
        )
        self.addresses, self.pids = {}, {}

    def bootstrap(self, without=None):
        return ",".join(address for node, address in self.addresses.items() if node != without)

    def admin(self, *words, through=None):
        return run(self.program, *words, "-b", through or self.bootstrap(), "--timeout", 10_000)

    def wait_until_all_respond(self):
        for node, address in self.addresses.items():
            wait_for(
                f"a response of broker {node}",
                lambda: self.admin("topic", "list", "--json", through=address),
            )

    def quorum_leader(self):
        return json.loads(
            wait_for("a leader of the quorum", lambda: self.admin("quorum", "describe", "--json"))
        )["leader"]

    def create_topic(self, topic):
        self.admin(
            "topic",
            "create",
            topic,
            "--partitions",
            PARTITIONS,
            "--replication-factor",
            len(self.nodes),
            "--config",
            "min.insync.replicas=2",
        )
        self.settle(topic)

    def settle(self, topic):
        """Waits until every broker says that all replicas are in sync and the preferred ones lead.
        Returns the leaders."""

        def leaders():
            for address in self.addresses.values():
                partitions = json.loads(
                    self.admin("topic", "describe", topic, "--json", through=address)
                )["partitions"]
                if any(
                    len(each["isr"]) < len(each["replicas"]) or each["end"] is None
                    for each in partitions
                ):
                    return None
                if any(each["leader"] != each["replicas"][0] for each in partitions):
                    self.admin("leaders", "elect", topic)
                    return None
            return {each["partition"]: each["leader"] for each in partitions}

        return wait_for(f"all replicas of {topic} to be in sync", leaders)

    def processor_seconds(self):
        """Of all brokers together."""
        return sum(map(processor_seconds, self.pids.values()))

    def resident_bytes(self):
        """Of all brokers together."""
        return sum(map(resident_bytes, self.pids.values()))


class Faultline(Cluster):
    def start(self, *options):
        self._command(
            "up",
            *options,
            "--brokers",
            len(self.nodes),
            *(f"--set={setting}" for setting in self.settings),
        )
        self._find_processes()

    def start_again(self, node):
        self._command("restart", node)
        self._find_processes()

    def close(self):
        for node in self.nodes:
            with contextlib.suppress(Failed):  # it does not run
                self._command("kill", node)

    def _command(self, *words):
        return run(self.program, "cluster", *words, "--dir", self.directory / "faultline")

    def _find_processes(self):
        for node in json.loads(self._command("status", "--json"))["nodes"]:
            self.addresses[node["node"]], self.pids[node["node"]] = node["address"], node["pid"]


def free_addresses(count):
    with contextlib.ExitStack() as held:
        sockets = [held.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [f"127.0.0.1:{each.getsockname()[1]}" for each in sockets]


class Kafka(Cluster):
    # What kafka-server-start.sh gives the virtual machine.
    JVM = [
        "-Xms1G",
        "-Xmx1G",
        "-server",
        "-XX:+UseG1GC",
        "-XX:MaxGCPauseMillis=20",
        "-XX:InitiatingHeapOccupancyPercent=35",
        "-XX:+ExplicitGCInvokesConcurrent",
        "-XX:MaxInlineLevel=15",
    ]

    def __init__(
        self, program, directory, jars, settings=(), jvm=JVM, nodes=NODES, dedicated_controllers=()
    ):
        """Formats the data directories, so that start() does not pay for three more virtual
        machines.

        `dedicated_controllers` are node ids. Without them, every broker is a controller too."""
        super().__init__(program, directory, settings, nodes)
        self.jars, self.jvm, self.processes = jars, jvm, {}
        self.dedicated_controllers = dedicated_controllers
        voters = dedicated_controllers or self.nodes
        addresses = free_addresses(len(self.nodes) + len(voters))
        self.addresses = dict(zip(self.nodes, addresses))
        controllers = dict(zip(voters, addresses[len(self.nodes) :]))
        for node in (*dedicated_controllers, *self.nodes):
            self._format(node, controllers)

    def start(self):
        for node in (*self.dedicated_controllers, *self.nodes):
            self._launch(node)

    def start_again(self, node):
        self.processes[node].wait()
        self._launch(node)

    def close(self):
        for process in self.processes.values():
            process.kill()
            process.wait()

    def _properties(self, node):
        return self.directory / f"{node}.properties"

    def _format(self, node, controllers):
        listeners = (
            {"broker": f"PLAINTEXT://{self.addresses[node]}"} if node in self.addresses else {}
        )
        if node in controllers:
            listeners["controller"] = f"CONTROLLER://{controllers[node]}"
        settings = {
            "node.id": node,
            "process.roles": ",".join(listeners),
            "log.dirs": self.directory / str(node),
            "listeners": ",".join(listeners.values()),
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": ",".join(
                f"{voter}@{address}" for voter, address in controllers.items()
            ),
        }
        settings.update(setting.split("=", 1) for setting in self.settings)
        self._properties(node).write_text(
            "".join(f"{key}={value}\n" for key, value in settings.items())
        )
        run(
            "java",
            *self.jvm,
            "-cp",
            self.jars.class_path,
            "kafka.tools.StorageTool",
            "format",
            "--cluster-id",
            "AAAAAAAAAAAAAAAAAAAABg",
            "--config",
            self._properties(node),
        )

    def _launch(self, node):
        command = [
            "java",
            *self.jvm,
            "-cp",
            self.jars.class_path,
            "kafka.Kafka",
            self._properties(node),
        ]
        with open(self.directory / f"{node}.log", "a") as log:
            self.processes[node] = subprocess.Popen(command, stdout=log, stderr=log)
        self.pids[node] = self.processes[node].pid
