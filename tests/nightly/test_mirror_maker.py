"""The real MirrorMaker 2 copies topics from Apache Kafka to a cluster of ours with default
settings, and then a changed retention. tests/interop/mirroring has its requests for CI."""

import contextlib
import socket
import subprocess
import time

import pytest
from cluster import Cluster
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewTopic,
)

from bench.versus.java import KAFKA_VERSION, fetch_jars
from ecosystem.jvm import LOGGER, OPTIONS

pytestmark = [pytest.mark.nightly(every=3), pytest.mark.serial, pytest.mark.needs("java", "mvn")]

TOPICS = [f"orders-{number}" for number in range(2000)]
HOUR, MONTH = "3600000", "2592000000"


def java(*artifacts):
    return "java", *OPTIONS, "-cp", fetch_jars((*artifacts, LOGGER)).class_path


def write_settings(path, settings):
    path.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
    return path


@contextlib.contextmanager
def running(log, *command):
    with log.open("w") as file, subprocess.Popen(command, stdout=file, stderr=file) as process:
        try:
            yield
        finally:
            process.kill()


@contextlib.contextmanager
def apache_kafka(folder, version):
    with (
        socket.create_server(("127.0.0.1", 0)) as one,
        socket.create_server(("127.0.0.1", 0)) as two,
    ):
        client, controller = (f"127.0.0.1:{probe.getsockname()[1]}" for probe in (one, two))
    settings = {
        "node.id": 1,
        "process.roles": "broker,controller",
        "log.dirs": folder / "kafka",
        "listeners": f"PLAINTEXT://{client},CONTROLLER://{controller}",
        "controller.listener.names": "CONTROLLER",
        "controller.quorum.voters": f"1@{controller}",
        "offsets.topic.replication.factor": 1,
    }
    file = write_settings(folder / "kafka.properties", settings)
    command = java(f"org.apache.kafka:kafka_2.13:{version}")
    cluster_id = "--cluster-id", "AAAAAAAAAAAAAAAAAAAAAg"
    formatting = *command, "kafka.tools.StorageTool", "format", *cluster_id, "--config", file
    subprocess.run(formatting, check=True)
    with running(folder / "kafka.log", *command, "kafka.Kafka", file):
        yield client


def mirror_maker(folder, version, source, target):
    settings = {
        "clusters": "source,target",
        "source.bootstrap.servers": source,
        "target.bootstrap.servers": target,
        "source->target.enabled": "true",
        "target->source.emit.heartbeats.enabled": "false",
        "replication.factor": 1,
        "offset-syncs.topic.replication.factor": 1,
        "sync.topic.configs.interval.seconds": 10,
        "refresh.topics.interval.seconds": 10,
    }
    file = write_settings(folder / "mirror.properties", settings)
    parts = "mirror", "runtime"
    command = java(*(f"org.apache.kafka:connect-{part}:{version}" for part in parts))
    main = "org.apache.kafka.connect.mirror.MirrorMaker"
    return running(folder / "mirror.log", *command, main, file, "--clusters", "target")


def wait_for_retention(target, wanted, seconds=300):
    resources = [ConfigResource("topic", f"source.{topic}") for topic in TOPICS]
    deadline = time.monotonic() + seconds
    while True:
        found = [
            None if future.exception() else future.result()["retention.ms"].value
            for future in target.describe_configs(resources).values()
        ]
        if found.count(wanted) == len(TOPICS):
            return
        assert time.monotonic() < deadline, f"{found.count(wanted)} copies have {wanted} ms"
        time.sleep(2)


@pytest.mark.parametrize("version", ["3.9.1", KAFKA_VERSION])
def test_a_changed_retention_of_2000_topics_is_copied(folder, version):
    with apache_kafka(folder, version) as address, Cluster(3) as cluster:
        source = AdminClient({"bootstrap.servers": address, "socket.timeout.ms": 300_000})
        target = AdminClient({"bootstrap.servers": cluster.address})
        topics = [NewTopic(topic, 1, 1, config={"retention.ms": HOUR}) for topic in TOPICS]
        for future in source.create_topics(topics).values():
            future.result()

        with mirror_maker(folder, version, address, cluster.address):
            wait_for_retention(target, HOUR)
            change = [
                ConfigEntry("retention.ms", MONTH, incremental_operation=AlterConfigOpType.SET)
            ]
            changes = [ConfigResource("topic", name, incremental_configs=change) for name in TOPICS]
            for future in source.incremental_alter_configs(changes).values():
                future.result()
            wait_for_retention(target, MONTH)
