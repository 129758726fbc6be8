"""Runs Apache Kafka on free ports of the loopback interface, for the scripts beside it. It needs
Java, and Kafka's jars in the folder $KAFKA_LIBS. Nothing of Faultline takes part."""

import contextlib
import os
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

# The brokers end with the script, even if the library aborts it.
JAVA = ["setpriv", "--pdeathsig", "KILL", "java", "-Xmx256m", "-XX:TieredStopAtLevel=1"]


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


class Cluster:
    """Node 1 is also the controller, so a script that needs the cluster stops the others."""

    def __init__(self, folder: Path, brokers: int, settings: tuple[str, ...]) -> None:
        self.folder = folder
        self.ports = {node: free_port() for node in range(1, brokers + 1)}
        self.servers = ",".join(f"127.0.0.1:{port}" for port in self.ports.values())
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self._java = [*JAVA, "-cp", f"{os.environ['KAFKA_LIBS']}/*"]
        controller = f"127.0.0.1:{free_port()}"
        for node, port in self.ports.items():
            is_first = node == 1
            lines = [
                f"node.id={node}",
                "process.roles=broker" + ",controller" * is_first,
                f"listeners=PLAINTEXT://127.0.0.1:{port}"
                + f",CONTROLLER://{controller}" * is_first,
                f"controller.quorum.voters=1@{controller}",
                "controller.listener.names=CONTROLLER",
                f"log.dirs={folder}/{node}",
                "group.initial.rebalance.delay.ms=0",
                "share.coordinator.state.topic.min.isr=1",
                "transaction.state.log.min.isr=1",
            ]
            for topic in (
                "offsets.topic",
                "transaction.state.log",
                "share.coordinator.state.topic",
            ):
                lines += [f"{topic}.num.partitions=2", f"{topic}.replication.factor={brokers}"]
            file = folder / f"{node}.properties"
            file.write_text("\n".join([*lines, *settings]))
            arguments = ["format", "--cluster-id", "Zh3kqLxQS0y7vT1nW9pB2w", "--config", str(file)]
            command = [*self._java, "kafka.tools.StorageTool", *arguments]
            subprocess.run(command, check=True, capture_output=True)

    def start(self, *nodes: int) -> None:
        for node in nodes:
            with (self.folder / f"{node}.log").open("a") as log:
                command = [*self._java, "kafka.Kafka", f"{self.folder}/{node}.properties"]
                self.processes[node] = subprocess.Popen(command, stdout=log, stderr=log)
        for node in nodes:
            while not self._listens(node):
                if self.processes[node].poll() is not None:
                    raise RuntimeError((self.folder / f"{node}.log").read_text())
                time.sleep(0.5)

    def _listens(self, node: int) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.ports[node])) == 0

    def stop(self, node: int, how: signal.Signals = signal.SIGTERM) -> None:
        self.processes[node].send_signal(how)
        self.processes[node].wait()


@contextlib.contextmanager
def cluster(brokers: int, *settings: str) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory() as folder:
        nodes = Cluster(Path(folder), brokers, settings)
        try:
            nodes.start(*nodes.ports)
            yield nodes
        finally:
            for node in nodes.processes:
                nodes.stop(node, signal.SIGKILL)
