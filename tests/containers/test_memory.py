"""Servers and workers stay within a container's limits. The limits are only shown to the program,
so a test compares the peak of its resident memory with them."""

import concurrent.futures
import contextlib
import gzip
import os
import pathlib
import re
import socket
import subprocess
import time

import confluent_kafka
import pytest
import wire
from kazoo.client import KazooClient
from kazoo.exceptions import ZookeeperError

from containers.nodes import eventually, nodes_fixture  # noqa: F401
from support.program import ANY_STATUS, FAULTLINE, faultline

pytestmark = pytest.mark.ci

MIB = 1 << 20
LIMIT = 256 * MIB
MESSAGE_TOO_LARGE = 10


def peak_bytes(process):
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) << 10


@pytest.fixture
def small(nodes):
    settings = "group.initial.rebalance.delay.ms=0", "log.cleaner.backoff.ms=100"
    listeners = f"listeners=PLAINTEXT://{nodes.address(1)}"
    nodes.start(1, listeners, *settings, variables={"FAULTLINE_MEMORY_BYTES": str(LIMIT)})
    nodes.wait_for(" ready on ", 1)
    yield nodes
    print(f"peak: {peak_bytes(nodes.processes[1]) // MIB} MiB")
    assert peak_bytes(nodes.processes[1]) < LIMIT


def produce(address, count, value, keys=1000, **settings):
    errors = []
    producer = confluent_kafka.Producer(
        {"bootstrap.servers": address, "message.max.bytes": 1_048_000} | settings
    )
    for number in range(count):
        while len(producer) * len(value) > 16 * MIB:
            producer.poll(0.01)
        key = str(number % keys)
        producer.produce("orders", value, key, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(120) == 0
    assert errors == [None] * count


def consume(address, group, count):
    consumer = confluent_kafka.Consumer(
        {
            "bootstrap.servers": address,
            "group.id": group,
            "auto.offset.reset": "earliest",
            "queued.max.messages.kbytes": 16_384,
            "fetch.queue.backoff.ms": 10,
        }
    )
    with contextlib.closing(consumer):
        consumer.subscribe(["orders"])
        for _ in range(count):
            assert consumer.poll(60).error() is None


def at_once(count, work):
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        list(pool.map(work, range(count)))


@pytest.mark.parametrize("acks", [0, "all"])
def test_many_producers_and_groups_share_400_partitions(small, acks):
    address, value = small.address(1), os.urandom(1_000_000)
    small.call(1, "topic", "create", "orders", "--partitions", 400)
    at_once(16, lambda _: produce(address, 30, value, acks=acks))
    at_once(4, lambda number: consume(address, f"group-{number}", 16 * 30))


def test_large_requests_of_many_connections_wait_for_each_other(small):
    small.call(1, "topic", "create", "orders", "--partitions", 40)
    batch = wire.raw_batch(wire.record(bytes(1_000_000)))
    request = wire.produce(b"orders", [batch] * 40, partitions=40)

    def send(_):
        with contextlib.closing(wire.Connection(small.address(1))) as connection:
            assert wire.produced(b"orders", connection.ask(request))[0] == 0

    at_once(12, send)


def test_compressed_batches_are_checked_and_compacted_within_the_limit(small):
    compacted = "--set", "cleanup.policy=compact", "--set", "segment.bytes=1100000"
    small.call(1, "topic", "create", "orders", *compacted)
    small.call(1, "topic", "create", "plain")
    large_batches = {"batch.size": 12 * MIB, "message.max.bytes": 12 * MIB, "linger.ms": 200}
    value = os.urandom(500) * 20

    def send(number):
        codec = ["lz4", "zstd"][number % 2]
        produce(small.address(1), 6000, value, **large_batches, **{"compression.type": codec})

    at_once(6, send)
    with contextlib.closing(wire.Connection(small.address(1))) as connection:
        for size, error in (15 * MIB, 0), (60 * MIB, MESSAGE_TOO_LARGE):
            batch = wire.raw_batch(gzip.compress(wire.record(bytes(size)), 9), wire.GZIP)
            assert (
                wire.produced(b"plain", connection.ask(wire.produce(b"plain", [batch])))[0] == error
            )

    def kept():
        words = "consume", "orders", "--from=earliest", "-e", "--format", "%o\n"
        return len(small.call(1, *words).stdout.split())

    eventually(lambda: kept() < 6 * 6000 / 2)


def test_nearly_all_connections_and_partitions_are_used_at_once(small):
    connections, partitions = map(
        int, re.search(r"(\d+) conn\w+, (\d+) part", small.log(1)).groups()
    )
    partitions = min(partitions, 2000) - 50
    small.call(1, "topic", "create", "orders", "--partitions", partitions)
    host, port = small.address(1).split(":")
    with contextlib.ExitStack() as held:
        for _ in range(min(connections, 1000) - 50):
            connection = held.enter_context(socket.create_connection((host, port)))
            connection.sendall(wire.metadata([b"orders"]))
        value = os.urandom(20_000)
        at_once(4, lambda _: produce(small.address(1), 5000, value, keys=5000))
        consume(small.address(1), "billing", 4 * 5000)


def test_zookeeper_refuses_writes_before_it_outgrows_the_limit(nodes):
    variables = {"FAULTLINE_MEMORY_BYTES": str(LIMIT)}
    nodes.launch(0, "zookeeper", "--listen", nodes.address(0, 2181), variables=variables)
    nodes.wait_for(" ready on ", 0)
    client = KazooClient(nodes.address(0, 2181))
    client.start()
    with pytest.raises(ZookeeperError):
        for number in range(LIMIT // 1_000_000):
            client.create(f"/{number}", bytes(1_000_000))
    assert client.exists("/0")
    client.stop()
    print(f"peak: {peak_bytes(nodes.processes[0]) // MIB} MiB")
    assert peak_bytes(nodes.processes[0]) < LIMIT


def in_cgroup(files):
    """Returns a command that runs the program where the root of cgroup v2 has these files."""
    writes = "".join(f"echo {text} > /sys/fs/cgroup/{name}; " for name, text in files.items())
    script = f'mount -t tmpfs none /sys/fs/cgroup; {writes}exec "$@"'
    unshare = "unshare", "--map-root-user", "--mount", "--cgroup"
    return *unshare, "bash", "-ec", script, "-", FAULTLINE


@pytest.mark.needs("supervisor")
@pytest.mark.parametrize("server", ["broker", "zookeeper"])
def test_a_limit_that_is_too_low_is_refused(folder, server):
    words = server, "--data", "data", "--listen", "127.0.0.1:0"
    refused = faultline(*words, program=in_cgroup({"memory.max": 32 * MIB}), status=2, timeout=30)
    assert "Raise the memory limit" in refused.text


@pytest.mark.needs("supervisor")
def test_the_brokers_of_a_local_cluster_share_the_limit(folder):
    try:
        faultline(
            "cluster", "up", "--dir", "cluster", program=in_cgroup({"memory.high": 3 * LIMIT})
        )
        assert "256 MiB of memory" in (folder / "cluster/node-2/log").read_text()
    finally:
        faultline("cluster", "down", "--dir", "cluster")


@pytest.mark.needs("supervisor", "pgrep")
@pytest.mark.parametrize("files", [{"cpu.max": "50000 100000"}, {"memory.max": LIMIT}])
def test_a_hunt_has_one_worker(folder, files):
    workers = set()
    with subprocess.Popen(
        [*in_cgroup(files), "hunt", "--budget", "2s", "--no-reports"], stdout=subprocess.DEVNULL
    ) as hunt:
        while hunt.poll() is None:
            children = faultline("-P", hunt.pid, program=("pgrep",), status=ANY_STATUS)
            workers.add(len(children.stdout.split()))
            time.sleep(0.01)
    assert hunt.returncode == 0
    assert max(workers) <= 1
