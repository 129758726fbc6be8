"""Upgrades the real program of the release node by node, while clients write and read."""

import concurrent.futures
import contextlib
import itertools
import pathlib
import threading

import pytest
from cluster import Cluster
from confluent_kafka import Consumer, KafkaException, Producer
from kazoo.client import KazooClient
from kazoo.retry import KazooRetry
from scraping import eventually

from compatibility.earlier import RELEASE, program_of
from support.program import ANY_STATUS, FAULTLINE, faultline

pytestmark = [pytest.mark.nightly, pytest.mark.compiles]

SECONDS = 120


@contextlib.contextmanager
def under_load(step):
    """Calls step(number) for 0, 1, 2 and so on in a thread, and yields the finished numbers."""
    stop, done = threading.Event(), []

    def load():
        for number in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
            step(number)
            done.append(number)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(load)
        try:
            yield done
        finally:
            stop.set()
            running.result()


def upgrade(cluster, done, *health):
    """Each mix of the two programs has to make progress, and to be healthy for both."""

    def await_progress():
        goal = len(done) + 20
        eventually("progress", lambda: len(done) >= goal)

    earlier, cluster.program = cluster.program, FAULTLINE
    await_progress()
    for node in "123":
        cluster.run("restart", node)
        for program in (earlier, FAULTLINE):
            eventually(
                f"health with node {node} upgraded",
                lambda own=program: (
                    faultline("health", *health, program=[own], status=ANY_STATUS).returncode == 0
                ),
            )
        await_progress()


def until_done(call):
    while True:
        try:
            return call(SECONDS)
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def test_brokers_keep_each_transaction_and_a_groups_offsets():
    with Cluster(3, "min.insync.replicas=2", program=program_of(RELEASE)) as cluster:
        address = cluster.address
        faultline("topic", "create", "orders", "--partitions", 6, "-b", address)
        common = {"bootstrap.servers": address, "log_level": 0}
        producer = Producer(common | {"transactional.id": "writer"})
        until_done(producer.init_transactions)
        consumer = Consumer(common | {"group.id": "readers", "auto.offset.reset": "earliest"})
        consumer.subscribe(["orders"])
        read = set()

        def poll():
            read.update(one.value() for one in consumer.consume(1000, 0.01) if not one.error())

        def write(number):
            producer.begin_transaction()
            for partition in range(6):
                producer.produce("orders", f"{number}-{partition}", partition=partition)
            producer.flush(SECONDS)
            until_done(
                producer.abort_transaction if number % 3 == 0 else producer.commit_transaction
            )
            poll()

        with under_load(write) as done:
            upgrade(cluster, done, "-b", address)

        committed = sorted(f"{n}-{partition}" for n in done if n % 3 for partition in range(6))
        eventually("the group's last record", lambda: poll() or len(read) >= len(committed))
        consumer.close()
        assert sorted(value.decode() for value in read) == committed

        whole = "consume", "orders", "--from", "earliest", "--exit-at-end", "-b", address
        assert (
            sorted(faultline(*whole, "--isolation-level", "read_committed").stdout.split())
            == committed
        )
        assert (
            faultline(*whole, "-g", "readers", "--isolation-level", "read_committed").stdout == ""
        )


def test_the_release_removes_the_summaries_of_segments_and_they_come_back():
    def summaries():
        return list(pathlib.Path(cluster.directory).glob("node-1/data/orders-0/*.log.tmp"))

    with Cluster(1, program=program_of(RELEASE)) as cluster:
        address, release, written = cluster.address, cluster.program, []
        faultline("topic", "create", "orders", "--set", "segment.bytes=300", "-b", address)
        for program in (FAULTLINE, release, FAULTLINE):
            for _ in range(5):
                written.append(f"record-{len(written)}")
                faultline("produce", "orders", "-b", address, input=written[-1] + "\n")
            cluster.program = program
            cluster.run("restart", "1")
            eventually("the summaries", lambda own=program: bool(summaries()) == (own != release))
            whole = "consume", "orders", "--from", "earliest", "--exit-at-end", "-b", address
            assert faultline(*whole).stdout.split() == written


def test_an_ensemble_keeps_each_znode_and_its_sessions():
    cluster = Cluster(3, program=program_of(RELEASE))
    with contextlib.ExitStack() as stack:
        stack.push(cluster)
        address = cluster.run("up", "--zookeeper", "3").strip()
        client = KazooClient(address, timeout=30, command_retry=KazooRetry(max_tries=100))
        client.start()
        stack.callback(client.stop)
        client.create("/session", ephemeral=True)

        with under_load(lambda n: client.retry(client.ensure_path, f"/jobs/{n}")) as done:
            upgrade(cluster, done, "--zookeeper", address)

        assert sorted(map(int, client.get_children("/jobs"))) == done
        assert client.exists("/session")
