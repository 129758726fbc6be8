"""The page about metrics. It has what real servers respond to a scrape, after they have worked."""

import json
import re
import tempfile
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .markdown import code, codes, page, plain, table
from .meanings import Meanings
from .program import output_of

FAMILY = re.compile(r"^# HELP (\S+) (.*)\n# TYPE \1 (\w+)$", re.MULTILINE)


@contextmanager
def cluster(program: Path, *options: str) -> Iterator[str]:
    with tempfile.TemporaryDirectory() as parent:
        folder = f"{parent}/cluster"
        output_of(program, "cluster", "up", "--dir", folder, *options)
        try:
            yield folder
        finally:
            output_of(program, "cluster", "down", "--dir", folder)


def scrape(program: Path, folder: str) -> str:
    nodes = json.loads(output_of(program, "cluster", "status", "--dir", folder, "--json"))["nodes"]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    return "".join(opener.open(f"http://{n['metrics']}/metrics").read().decode() for n in nodes)


def broker_metrics(program: Path) -> str:
    """Some metrics exist only with TLS, a topic, a consumer group and a share group."""
    with cluster(program, "--brokers", "1", "--secure", "--metrics") as folder:

        def client(*words: str, stdin: str = "") -> None:
            output_of(program, *words, f"--command-config={folder}/client.properties", stdin=stdin)

        client("topic", "create", "orders")
        client("produce", "orders", stdin="a\nb\n")
        client("config", "set", "group", "queue", "share.auto.offset.reset=earliest")
        client("consume", "orders", "-c1", "--group=billing", "--from=earliest")
        client("consume", "orders", "-c1", "--group=queue", "--group-protocol=share")
        return scrape(program, folder)


def zookeeper_metrics(program: Path) -> str:
    """Some metrics exist only on the leader of an ensemble."""
    with cluster(program, "--zookeeper", "3") as folder:
        return scrape(program, folder)


def metrics_table(text: str, remarks: Meanings, server: str) -> str:
    rows = []
    for name, meaning, kind in sorted(set(FAMILY.findall(text))):
        sample = re.search(rf"^{name}\{{(.*)\}}", text, re.MULTILINE)
        labels = re.findall(r'(\w+)="[^"]*"', sample[1]) if sample else []
        remark = remarks.of(name, server) if name in remarks.tables[server] else ""
        rows.append([code(name), kind, codes(labels), f"{plain(meaning)} {remark}".strip()])
    return table(["name", "type", "labels", "meaning"], rows)


def metrics_page(program: Path) -> str:
    remarks = Meanings("metrics")
    brokers = metrics_table(broker_metrics(program), remarks, "broker")
    zookeeper = metrics_table(zookeeper_metrics(program), remarks, "zookeeper")
    remarks.check()
    return page(
        "Metrics",
        "the responses of running servers",
        "[Monitor a cluster](../../guides/servers/monitor.md) says how to scrape them.",
        "## Brokers and controllers",
        "The metrics of a partition's state come from its leader, or from the active controller "
        "if it has none. Those of a group come from its coordinator. Those that begin with "
        "`kafka_controller_` are 0 on all nodes but the active controller. Traffic counts clients, "
        "and not replication.",
        brokers,
        "## ZooKeeper",
        "A name without `faultline_` is that of Apache ZooKeeper's provider for Prometheus. Only "
        "the leader of an ensemble has the metrics of its followers and observers.",
        zookeeper,
    )
