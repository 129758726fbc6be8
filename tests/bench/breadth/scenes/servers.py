"""The commands that start, stop and repair servers. Each scene has servers of its own."""

import json
import re
import subprocess

import wire

from bench.breadth import kafka_state
from bench.breadth.meter import interrupt
from bench.breadth.rows import Row, Scene
from bench.versus.clusters import Failed, wait_for


def own_cluster(stage):
    stage.cluster_folder = stage.folder / "cluster"
    stage.cleanup.callback(stage.run, "cluster down --dir cluster", None)
    stage["new"] = stage["brokers"] + 1


def add_partitions(stage):
    nodes = stage.cluster_state()["nodes"]
    stage["servers"] = ",".join(f"{node['host']}:{node['port']}" for node in nodes[:3])
    kafka_state.create_topics(stage, ["wide"], stage["partitions"], replicas=2)


def note_listener(stage):
    node = stage.cluster_state()["nodes"][-1]
    stage["listener"] = f"{node['host']}:{node['controller_port']}"


def move_to_dead_broker(stage):
    """Such moves stay in progress."""
    for address in stage["servers"].split(","):
        client = wire.Client(address)
        wait_for("the broker to be fenced", lambda its=client: stage["new"] not in its.brokers())
    described = json.loads(stage.run("topic describe wide --json -b {servers}"))
    moves = [
        {"topic": "wide", "partition": one["partition"], "replicas": [one["leader"], stage["new"]]}
        for one in described["partitions"]
    ]
    stage.write("plan.json", json.dumps({"partitions": moves}))
    stage.run("reassign start --plan plan.json -b {servers}")


def moves_are_gone(stage):
    for address in stage["servers"].split(","):
        client = wire.Client(address)
        wait_for(
            "the end of the moves",
            lambda its=client: all(
                stage["new"] not in partition[4] for partition in its.topic("wide")["partitions"]
            ),
        )


def cluster(name, words, shows, linear="brokers partitions", changes=True, **more):
    return Row(name, "--dir cluster " + words, shows, linear=linear, changes=changes, **more)


def admin(name, words, shows, linear="brokers", changes=True, **more):
    return Row(name, "-b {servers} " + words, shows, linear=linear, changes=changes, **more)


# Each broker learns of each change, and idle brokers cost time too, so all jobs grow with them.
CLUSTER = Scene(
    {"brokers": 3, "partitions": 40},
    own_cluster,
    [
        cluster("cluster up", "--brokers {brokers} --proxy --timeout 120s", r":\d+", "brokers"),
        add_partitions,
        cluster("cluster status", "", " running ", times="brokers", changes=False),
        cluster("cluster delay", "3 1ms", "3", "brokers"),
        cluster("cluster partition", "3 --peer clients", "3", "brokers"),
        cluster("cluster heal", "", "^ended: ", "brokers"),
        cluster("cluster pause", "3", "^node 3 paused"),
        cluster("cluster resume", "3", "^node 3 resumed"),
        cluster("cluster restart", "3 --timeout 120s", "^node 3 serves"),
        cluster("cluster add", "--voter --timeout 120s", "^node {new} serves"),
        note_listener,
        admin("quorum move", "{new} --listener {listener}", "^node {new} votes at"),
        admin("quorum remove", "{new}", "no longer a voter"),
        admin("quorum add", "{new} --listener {listener}", "^node {new} votes"),
        cluster("cluster kill", "{new}", "^node {new} killed"),
        move_to_dead_broker,
        admin("reassign status", "", "^wide ", "brokers partitions", False, times="partitions"),
        admin("reassign cancel", "", "cancelled", "brokers partitions", times="partitions"),
        moves_are_gone,
        admin("unregister", "{new}", "is unregistered", "brokers partitions"),
        cluster("cluster remove", "{new}", "no longer part of the cluster"),
        cluster("cluster down", "--timeout 120s", " stopped$", times="brokers"),
    ],
    least={"brokers": 3},
)

BROKER = "--data data --listen 127.0.0.1:0"
MARK = b"a record to be damaged"


def record_lines(stage):
    stage.write_lines("lines", stage["records"], 100)
    stage["all_records"] = stage["records"] + stage["partitions"]


def fill_logs(stage):
    """The topic `orders` gets the records, and `wide` one more in each partition."""
    with subprocess.Popen(
        [stage["program"], "broker", "--log-level=error", *BROKER.split()],
        cwd=stage.folder,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    ) as broker:
        try:
            if not (ready := re.search(r" ready on .*?([\d.]+:\d+)", broker.stdout.readline())):
                raise Failed("the broker has not started")
            stage["servers"], count = ready[1], stage["partitions"]
            kafka_state.create_topics(stage, ["orders"])
            kafka_state.create_topics(stage, ["wide"], count)
            stage.run("produce orders -b {servers}", stdin="lines")
            kafka_state.produce_to_each(stage, "wide", count, MARK)
        finally:
            broker.terminate()


def copy_to_strays(stage):
    data = stage.folder / "data"
    logs = [data / "orders-0", *data.glob("wide-*")]
    for log in logs:
        log.copy(data / f"stray~{log.name}~1")
    stage["strays"] = " ".join(f"data/stray~{log.name}~1" for log in logs)
    stage["logs"] = len(logs)


def damage_logs(stage):
    logs = list((stage.folder / "data").glob("wide-*"))
    for segment in (segment for log in logs for segment in log.glob("*.log")):
        segment.write_bytes(segment.read_bytes().replace(MARK, MARK.upper()))
    stage["damaged"] = " ".join(log.name for log in logs)


def in_data(name, words, shows, **more):
    return Row(name, "--data data " + words, shows, **more)


ALL = "partitions records"
DATA_DIRECTORY = Scene(
    {"partitions": 100, "records": 50_000},
    record_lines,
    [
        in_data(
            "format",
            "--node-id 1 --cluster-id AAAAAAAAAAAAAAAAAAAABg --standalone",
            "is node 1 of cluster",
            changes=True,
        ),
        fill_logs,
        Row("broker", BROKER, " ready on ", linear="partitions", when=(" ready on ", interrupt)),
        in_data("salvage", "", "^No log", linear=ALL),
        Row("key create", "new.key", "new.key", changes=True),
        in_data("key accept", "new.key", "data", changes=True),
        in_data("key use", "new.key", "data", changes=True),
        in_data("key install", "new.key", "data", changes=True),
        copy_to_strays,
        in_data("stray list", "", "^data/stray~", times="logs", linear="partitions", status=1),
        in_data("stray print", r"{strays} -f '%o\n'", r"^\d+$", times="all_records", linear=ALL),
        in_data("stray remove", "{strays}", "^removed ", times="logs", linear=ALL, changes=True),
        damage_logs,
        in_data("salvage, damage", "", r"^wide-\d+$", times="partitions", linear=ALL, status=1),
        in_data("salvage, give up", "--give-up {damaged}", "given up", linear=ALL, changes=True),
        in_data("recover", "--yes", "only voter now", changes=True),
    ],
)

SCENES = [CLUSTER, DATA_DIRECTORY]
