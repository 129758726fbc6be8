"""A start reads the summaries of segments and not their batches. Damage is found later."""

import pathlib

import pytest
from broker import Broker, wait_until
from cluster import Cluster
from wire import Client, batch

pytestmark = pytest.mark.ci

VALUE = bytes(200_000)
SEGMENT = [["segment.bytes", str(10 * len(VALUE) + 5000)]]


def write(address, count):
    client, records = Client(address), batch(VALUE)
    for _ in range(count):
        assert client.produce("t", records) == 0


def bytes_of_start(broker):
    """Counts up to the first acknowledged record."""
    broker.start()
    wait_until(lambda: Client(broker.address).produce("t", batch()) == 0, "a write")
    return int(pathlib.Path(f"/proc/{broker.process.pid}/io").read_text().split()[1])


def test_the_bytes_that_a_start_reads_do_not_grow_with_the_log():
    with Broker() as broker:
        assert Client(broker.address).create("t", SEGMENT) == 0
        broker.stop()
        empty = bytes_of_start(broker)
        write(broker.address, 205)
        broker.stop()
        assert bytes_of_start(broker) - empty < 205 * len(VALUE) / 1000

        write(broker.address, 3)
        broker.kill()
        # Recovery may read the start of each later batch twice.
        assert bytes_of_start(broker) - empty < 2 * 3 * len(VALUE)


def test_a_log_without_summaries_gets_them_in_the_background():
    with Broker() as broker:
        assert Client(broker.address).create("t", SEGMENT) == 0
        write(broker.address, 35)
        broker.stop()
        summaries = list(pathlib.Path(broker.data).glob("t-0/*.log.tmp"))
        assert len(summaries) == 4
        for summary in summaries:
            summary.unlink()

        walked = bytes_of_start(broker)
        wait_until(lambda: all(one.exists() and one.stat().st_size for one in summaries), "them")
        broker.kill()
        assert walked - bytes_of_start(broker) > 35 * len(VALUE) / 2


def test_the_scrub_repairs_a_header_that_the_start_has_not_read():
    with Cluster(3, "log.scrub.interval.ms=1000") as cluster:
        address = cluster.status["nodes"][0]["address"]
        assert Client(address).create("t", SEGMENT, replicas=[1, 2, 3]) == 0
        wait_until(lambda: Client(address).produce("t", batch(VALUE)) == 0, "a write")
        write(address, 14)
        cluster.run("down")
        segment = min(pathlib.Path(cluster.directory).glob("node-2/data/t-0/*.log"))
        intact, magic = segment.read_bytes(), 3 * len(batch(VALUE)) + 16
        segment.write_bytes(intact[:magic] + b"\0" + intact[magic + 1 :])
        file = segment.stat().st_ino

        cluster.run("up")
        wait_until(lambda: segment.read_bytes() == intact, "the repair")
        assert segment.stat().st_ino == file  # A start that finds damage writes a new file.
