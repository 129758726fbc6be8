"""Runs an experiment on processes of Apache Kafka, with real clients. events.py measures the folder
that a run leaves.

Experiments with the same [cluster] share one cluster. Each run has a new topic, a new group and new
clients, and begins when all replicas are in sync and the preferred ones lead. Faultline's program
only administers the cluster and reads the topic at the end.
"""

import contextlib
import json
import random
import shutil
import signal
import subprocess
import sys
import time
import uuid
from pathlib import Path

from bench.fidelity.experiments import seconds
from bench.versus.clusters import TIMEOUT_SECONDS, Failed, Kafka, run, wait_for
from bench.versus.java import fetch_jars
from ecosystem.jvm import OPTIONS, TOOLS

JVM = (
    *OPTIONS,
    "-Dorg.slf4j.simpleLogger.showDateTime=true",
    "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
)
LIBRDKAFKA_MEMBER = sys.executable, Path(__file__).with_name("librdkafka_member.py")
FIRST_CONTROLLER = 1000  # as in the simulator
# sampled, so that the first fault meets the heartbeats of brokers and members in any phase
WARM_UP_SECONDS = (2, 5)


@contextlib.contextmanager
def started_cluster(program, table, folder):
    """`table` is the scenario's [cluster]. The servers' logs stay in `folder`."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    jars = fetch_jars(TOOLS)
    run(
        "javac",
        "-proc:none",
        "-cp",
        jars.class_path,
        "-d",
        folder,
        Path(__file__).with_name("Client.java"),
    )
    controllers = (
        range(FIRST_CONTROLLER, FIRST_CONTROLLER + table["voters"])
        if table.get("dedicated_controllers")
        else ()
    )
    settings = [f"{key}={value}" for key, value in table["config"].items()]
    with contextlib.closing(
        Kafka(program, folder, jars, settings, JVM, range(table["brokers"]), controllers)
    ) as cluster:
        cluster.start()
        cluster.wait_until_all_respond()
        yield cluster


class Run:
    def __init__(self, cluster, scenario, folder):
        self.cluster, self.scenario, self.folder = cluster, scenario, folder
        # also the name of the group
        self.topic = f"{scenario['topic'][0]['name']}-{uuid.uuid4().hex[:8]}"
        self.clients, self.members = contextlib.ExitStack(), []

    def perform(self):
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        topic = self.scenario["topic"][0]
        self.cluster.admin(
            "topic",
            "create",
            self.topic,
            "--partitions",
            topic["partitions"],
            "--replication-factor",
            topic["replication"],
        )
        self.cluster.settle(self.topic)
        with self.clients:
            producer = self._start_clients()
            self.cluster.settle("__consumer_offsets")
            time.sleep(random.uniform(*WARM_UP_SECONDS))
            window = self._inject_faults()
            producer.stdin.close()
            producer.wait(TIMEOUT_SECONDS)
            self._wait_until_in_sync()
        kept = self.cluster.admin("consume", self.topic, "--from", "earliest", "--exit-at-end")
        self.cluster.admin("topic", "delete", self.topic)
        (self.folder / "run.json").write_text(
            json.dumps({"window": window, "kept": list(map(int, kept.split()))})
        )

    def _java_client(self, verb, *words):
        class_path = f"{self.cluster.directory}:{self.cluster.jars.class_path}"
        return [
            "java",
            *JVM,
            "-cp",
            class_path,
            "Client",
            verb,
            self.cluster.bootstrap(),
            self.topic,
            *map(str, words),
        ]

    def _member(self):
        group = self.scenario["group"][0]
        if group.get("library") == "librdkafka":
            return [*LIBRDKAFKA_MEMBER, self.cluster.bootstrap(), self.topic]
        return self._java_client("consume", self.topic, group.get("commit", "auto"))

    def _start_client(self, name, command):
        with (
            open(self.folder / f"{name}.events", "w") as events,
            open(self.folder / f"{name}.log", "w") as log,
        ):
            process = self.clients.enter_context(
                subprocess.Popen(command, stdin=subprocess.PIPE, stdout=events, stderr=log)
            )
        self.clients.callback(process.kill)
        return process

    def _start_clients(self):
        """Returns the producer, when every member has read a record."""
        names = [f"member-{index}" for index in range(self.scenario["group"][0]["count"])]
        self.members = [self._start_client(name, self._member()) for name in names]
        load = self.scenario["producer"][0]
        pause_ms = round(seconds(load["every"]) * 1000)
        command = self._java_client("produce", load.get("acks", "all"), pause_ms, load["in_flight"])
        producer = self._start_client("producer", command)
        wait_for(
            "every member to read",
            lambda: all((self.folder / f"{name}.events").stat().st_size for name in names),
        )
        return producer

    def _inject_faults(self):
        """Returns when the first fault began and when the workload ended, in nanoseconds."""
        faults = self.scenario["fault"]
        times = [seconds(fault["at"]) for fault in faults] + [seconds(self.scenario["duration"])]
        first = time.monotonic_ns()
        for fault, at, following in zip(faults, times, times[1:]):
            # as an operator does, since a virtual machine may need long to start
            self._wait_until_in_sync()
            ends = time.monotonic() + following - at
            self._inject(fault)
            time.sleep(max(0, ends - time.monotonic()))
        return first, time.monotonic_ns()

    def _inject(self, fault):
        if fault["node"].startswith("member of") and fault["kind"] == "kill":
            # the scenario restarts it only when the experiment is over
            random.choice(self.members).kill()
            return
        node = self._find_broker(fault["node"])
        process = self.cluster.processes[node]
        if fault["kind"] == "pause":
            process.send_signal(signal.SIGSTOP)
            time.sleep(seconds(fault["for"]))
            process.send_signal(signal.SIGCONT)
            return
        process.send_signal({"kill": signal.SIGKILL, "stop": signal.SIGTERM}[fault["kind"]])
        process.wait(TIMEOUT_SECONDS)
        time.sleep(seconds(fault["restart_after"]))
        self.cluster.start_again(node)

    def _find_broker(self, target):
        if target == "active controller":
            return self.cluster.quorum_leader()
        if target.startswith("coordinator of"):
            return json.loads(self.cluster.admin("group", "describe", self.topic, "--json"))[
                "coordinator"
            ]
        number = int(target.rpartition("-")[2])
        if target.startswith("leader of"):
            return self._partitions()[number]["leader"]
        if target.startswith("broker-"):
            return number
        raise Failed(f"a fault on Apache Kafka cannot hit '{target}'")

    def _partitions(self):
        return json.loads(self.cluster.admin("topic", "describe", self.topic, "--json"))[
            "partitions"
        ]

    def _wait_until_in_sync(self):
        wait_for(
            "all replicas to be in sync",
            lambda: all(len(each["isr"]) == len(each["replicas"]) for each in self._partitions()),
            interval=0.5,
        )
