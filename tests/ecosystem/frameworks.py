"""Tests Flink, Spark and Kafka Connect, unmodified. Each runs a small job from java/."""

import json
import time
import urllib.request

from bench.versus.clusters import free_addresses
from ecosystem.fixture import expect, expect_exactly_once, until
from ecosystem.jvm import LOGGER, SOURCES, TOOLS, Java

FLINK, SPARK = "2.2.1", "4.3.0"
FLINK_JARS = (
    "org.apache.flink:flink-connector-kafka:5.0.0-2.2",
    *(
        f"org.apache.flink:flink-{name}:{FLINK}"
        for name in ("streaming-java", "clients", "connector-base")
    ),
    LOGGER,
)
SPARK_JARS = (
    f"org.apache.spark:spark-sql_2.13:{SPARK}",
    f"org.apache.spark:spark-sql-kafka-0-10_2.13:{SPARK}",
)
# What the start scripts of both frameworks allow them.
OPENS = [
    f"--add-opens=java.base/{name}=ALL-UNNAMED"
    for name in (
        "java.lang",
        "java.lang.invoke",
        "java.nio",
        "java.util",
        "sun.nio.ch",
        "sun.util.calendar",
    )
]


def flink(naming, fixture):
    written = []

    def write():
        more = range(len(written), len(written) + 500)
        fixture.write("in", more)
        written.extend(more)

    fixture.create("in", "out")
    job = Java(fixture, FLINK_JARS, SOURCES / "FlinkCopy.java", OPENS).start(
        "FlinkCopy", fixture.bootstrap, naming
    )
    write()
    until("the first checkpoint", lambda: fixture.read("out"), job)
    with fixture.killing_brokers() as each_was_killed:
        while not each_was_killed() or len(written) < 10_000:
            write()
            time.sleep(1)
    until("all records to be copied", lambda: len(set(fixture.read("out"))) >= len(written), job)
    expect_exactly_once(written, fixture.read("out"))
    failures = job.output().count("failing on purpose")
    expect(failures, "the job has never failed")
    return (
        f"{len(written):,} records, {fixture.count_aborted('out'):,} aborted ones hidden, "
        f"{failures} failures of the job"
    )


def spark(fixture):
    count = 20_000
    fixture.create("numbers", "batch", "stream")
    Java(fixture, SPARK_JARS, SOURCES / "SparkCopy.java", OPENS).start(
        "SparkCopy", fixture.bootstrap, count
    ).result()
    for topic in ("batch", "stream"):
        expect_exactly_once(range(count), fixture.read(topic))
    return f"{count:,} records"


def rest(address, path, body=None):
    """GET, or PUT with a body. Returns None while the worker starts or rebalances."""
    request = urllib.request.Request(
        f"http://{address}/{path}",
        body and json.dumps(body).encode(),
        {"Content-Type": "application/json"},
        method="PUT" if body else "GET",
    )
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            request, timeout=60
        ) as response:
            return json.load(response)
    except OSError:
        return None


def start_worker(fixture, java, address):
    settings = {
        "bootstrap.servers": fixture.bootstrap,
        "group.id": "workers",
        "listeners": f"http://{address}",
        "exactly.once.source.support": "enabled",
        "plugin.discovery": "service_load",
        "scheduled.rebalance.max.delay.ms": 0,
    }
    settings |= {
        f"{kind}.storage.topic": f"connect-{kind}" for kind in ("config", "offset", "status")
    }
    settings |= {
        f"{part}.converter": "org.apache.kafka.connect.storage.StringConverter"
        for part in ("key", "value")
    }
    file = fixture.properties(f"worker-{address.partition(':')[2]}", settings)
    return java.start("org.apache.kafka.connect.cli.ConnectDistributed", file)


def connect(fixture):
    java = Java(fixture, TOOLS, SOURCES / "Counter.java")
    services = java.classes / "META-INF" / "services"
    services.mkdir(parents=True)
    (services / "org.apache.kafka.connect.source.SourceConnector").write_text("Counter\n")
    fixture.create("counted", partitions=2)
    addresses = free_addresses(2)
    workers = [start_worker(fixture, java, address) for address in addresses]

    def busy_workers():
        tasks = (rest(addresses[1], "connectors/counter/status") or {}).get("tasks", [])
        for task in tasks:
            expect(task["state"] != "FAILED", f"a task has failed: {task.get('trace', '')[:200]}")
        return sorted(task["worker_id"] for task in tasks if task["state"] == "RUNNING")

    def progress():
        """How far each task has counted."""
        counts = [0, 0]
        for task, number in (map(int, line.split()) for line in fixture.read("counted", "%p %s")):
            expect(
                number == counts[task],
                f"task {task} has committed {number} where {counts[task]} was due",
            )
            counts[task] += 1
        return counts

    until("both workers", lambda: all(rest(address, "health") for address in addresses), *workers)
    connector = {"connector.class": "Counter", "tasks.max": "2", "exactly.once.support": "required"}
    until(
        "the connector",
        lambda: rest(addresses[0], "connectors/counter/config", connector),
        *workers,
    )
    until(
        "a task on each worker",
        lambda: busy_workers() == sorted(addresses) and all(progress()),
        *workers,
    )
    with fixture.killing_brokers():
        until("the first kill", lambda: fixture.kills)
        workers[0].kill()
    until(
        "both tasks on the other worker", lambda: busy_workers() == [addresses[1]] * 2, workers[1]
    )
    before = progress()
    until(
        "both tasks to go on",
        lambda: busy_workers() and all(now > then + 500 for now, then in zip(progress(), before)),
    )
    return f"{sum(progress()):,} records, 1 worker killed"
