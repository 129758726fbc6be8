#!/usr/bin/env python3
"""Lets `faultline run --real` start Apache Kafka. As FAULTLINE_REAL_SERVER, this script gets the
arguments of `faultline`, and translates the broker's settings. CLASSPATH has Kafka's jars. Every
node must be both a broker and a voter."""

import os
import socket
import subprocess
import sys
import time
from pathlib import Path

JAVA = ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]
SETTINGS = {
    "controller.listener.names": "CONTROLLER",
    "share.coordinator.state.topic.num.partitions": 2,
    "log.cleaner.dedupe.buffer.size": 2 << 20,
    "log.index.size.max.bytes": 1 << 16,
    "group.consumer.min.session.timeout.ms": 1000,
    "group.consumer.min.heartbeat.interval.ms": 100,
    "group.share.min.session.timeout.ms": 1000,
    "group.share.min.heartbeat.interval.ms": 100,
    "group.share.min.record.lock.duration.ms": 1000,
}


def option(name):
    return sys.argv[sys.argv.index(name) + 1]


def own_settings(node):
    return dict(line.split("=", 1) for line in Path(f"{node}.properties").read_text().splitlines())


def format_node(node):
    own = own_settings(node)
    voters = own.pop("controller.quorum.bootstrap.servers")
    translated = {
        "node.id": option("--node-id"),
        "process.roles": "broker,controller",
        "log.dirs": node,
        "controller.quorum.voters": voters,
        "listeners": f"PLAINTEXT://{own['listeners']},CONTROLLER://{own['controller.listeners']}",
        "advertised.listeners": f"PLAINTEXT://{own['advertised.listeners']}",
    }
    settings = own | SETTINGS | translated
    Path(f"{node}.kafka").write_text("".join(f"{key}={settings[key]}\n" for key in settings))
    arguments = ["format", f"--cluster-id={option('--cluster-id')}", "--config", f"{node}.kafka"]
    subprocess.run([*JAVA, "kafka.tools.StorageTool", *arguments], check=True)


def notify_ready():
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
        sender.sendto(b"READY=1", os.environ["NOTIFY_SOCKET"].replace("@", "\0", 1))


def serve(node):
    """The JVM takes over this process, so that it gets the signals of the faults."""
    server = os.getpid()
    if os.fork() != 0:
        os.execvp("java", [*JAVA, "kafka.Kafka", f"{node}.kafka"])

    host, port = own_settings(node)["listeners"].split(":")
    while os.getppid() == server:
        with socket.socket() as probe:
            if probe.connect_ex((host, int(port))) == 0:
                notify_ready()
                return
        time.sleep(0.2)


if __name__ == "__main__":
    if sys.argv[1] == "format":
        format_node(option("--data"))
    elif sys.argv[1] == "broker":
        serve(option("--data"))
