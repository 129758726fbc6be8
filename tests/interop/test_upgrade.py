"""A cluster that metadata.version.max=1 holds back is restarted node by node without that setting,
while a producer writes. Then it has groups and transactions. The second test does the same from
level 3, which has no share groups. tests/compatibility upgrades the program of the release.
"""

import json
import pathlib
import subprocess
import threading
import unittest

import pytest
from cluster import Cluster
from confluent_kafka import Producer
from scraping import Scrape, eventually

from support.program import FAULTLINE, faultline


def held_cluster(level=1):
    return Cluster(3, f"metadata.version.max={level}")


def remove_the_limit(cluster):
    state = pathlib.Path(cluster.directory, "cluster.json")
    state.write_text(
        json.dumps(
            json.loads(state.read_text()) | {"settings": ["group.initial.rebalance.delay.ms=0"]}
        )
    )


def create(address, topic, setting):
    return (
        subprocess.run(
            [FAULTLINE, "topic", "create", "-b", address, topic, "--config", setting],
            capture_output=True,
            timeout=60,
        ).returncode
        == 0
    )


def write_until(stop, address, sent):
    producer = Producer({"bootstrap.servers": address, "enable.idempotence": True, "log_level": 0})
    while not stop.wait(0.005):
        sent.append(str(len(sent)))
        producer.produce("orders", sent[-1])
    producer.flush(30)


class Upgrade(unittest.TestCase):
    def test_no_record_is_lost_and_the_new_features_come_with_the_last_node(self):
        with held_cluster() as cluster:
            address, stop, sent = cluster.address, threading.Event(), []
            self.assertTrue(create(address, "orders", "min.insync.replicas=2"))
            writer = threading.Thread(target=write_until, args=(stop, address, sent))
            self.addCleanup(stop.set)
            writer.start()
            remove_the_limit(cluster)
            for node in "123":
                self.assertFalse(create(address, "table", "cleanup.policy=compact"))
                cluster.run("restart", node)
            stop.set()
            writer.join()
            self.assertGreater(len(sent), 10)

            producer = Producer(
                {"bootstrap.servers": address, "transactional.id": "after", "log_level": 0}
            )
            producer.init_transactions(30)
            producer.begin_transaction()
            producer.produce("orders", "last")
            producer.commit_transaction(30)
            self.assertTrue(create(address, "table", "cleanup.policy=compact"))
            command = [
                "kcat",
                "-b",
                address,
                "-G",
                "readers",
                "-o",
                "beginning",
                "-c",
                str(len(sent) + 1),
                "-q",
                "orders",
            ]
            self.assertEqual(
                subprocess.run(command, capture_output=True, text=True, timeout=60).stdout.split(),
                sent + ["last"],
            )


@pytest.mark.nightly
def test_share_groups_come_with_the_last_node_and_their_state_survives_restarts():
    with held_cluster(3) as cluster:
        address = cluster.address

        def call(line, **options):
            return faultline(*line.split(), "-b", address, **options)

        def metric(name):
            ports = [node["metrics"] for node in cluster.status["nodes"]]
            return Scrape(*ports).values(f"faultline_sharegroup_{name}")

        read = "consume jobs -g readers --from earliest --count 1"
        work = "consume jobs -g workers --group-protocol share --count 1"
        call("topic create jobs")
        call("produce jobs", input="a\nb\nc\n")
        call("config set group workers share.auto.offset.reset=earliest")
        assert call(read).stdout == "a\n"

        remove_the_limit(cluster)
        for node in "123":
            assert "unsupported" in call(work, status=None).stderr.lower()
            cluster.run("restart", node)
        assert call(read).stdout == "b\n"
        assert eventually("share groups", lambda: call(work, status=None).stdout) == "a\n"

        for node in "123":
            cluster.run("restart", node)
        assert call(work).stdout == "b\n"
        eventually("the lag", lambda: (metric("start_offset"), metric("lag")) == ([2], [1]))
