"""Tests groups of kcat -G, confluent-kafka (cooperative) and kafka-python on three processes, while
their coordinator is lost."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

import pytest
from cluster import Cluster
from coordinators import QUICK, coordinator_lost, faultline

from broker import kcat, wait_until

pytestmark = pytest.mark.ci


CLIENTS = ("kcat", "confluent", "kafka-python")
PARTITIONS = 4


class Groups(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3, *QUICK))
        self.address = self.cluster.address
        self.written = 0
        self.read = {client: [] for client in CLIENTS}  # when all was last committed
        faultline(
            self.address,
            "topic",
            "create",
            "numbers",
            "--partitions",
            PARTITIONS,
            "--replication-factor",
            3,
        )

    def read_by(self, client):
        outputs = pathlib.Path(self.cluster.directory).glob(f"{client}*")
        return sorted(int(line) for output in outputs for line in output.read_text().split())

    def join_each_group(self):
        members = []
        for client in CLIENTS:
            with tempfile.NamedTemporaryFile(
                prefix=client, dir=self.cluster.directory, delete=False
            ) as output:
                command = [
                    sys.executable,
                    pathlib.Path(__file__).with_name("member.py"),
                    client,
                    self.address,
                    "numbers",
                ]
                members.append(self.enterContext(subprocess.Popen(command, stdout=output)))
            self.addCleanup(members[-1].kill)
        return members

    def describe(self, group):
        return faultline(self.address, "group", "describe", group, "--json")

    def write(self):
        lines = "".join(
            f"{number}:{number}\n" for number in range(self.written, self.written + 100)
        )
        kcat(self, "-P", "-t", "numbers", "-K:", stdin=lines.encode())
        self.written += 100

    def wait_until_settled(self, members):
        """In each group this many members have equal shares, and all records are committed."""

        def settled(client):
            group = self.describe(client)
            shares = [len(member["assignment"].get("numbers", [])) for member in group["members"]]
            committed = all(row["member"] and row["lag"] == 0 for row in group["offsets"])
            return committed and shares == [PARTITIONS // members] * members

        wait_until(
            lambda: len(faultline(self.address, "group", "list", "--json")) == len(CLIENTS),
            "all groups",
        )
        for client in CLIENTS:
            wait_until(lambda: settled(client), f"the group of {client}", seconds=60)

    def test_members_share_a_topic_and_no_commit_is_lost_with_a_coordinator(self):
        members = self.join_each_group() + self.join_each_group()
        self.expect_only_new_records_to_be_read(members=2)
        with coordinator_lost(self.cluster, "__consumer_offsets", "kill"):
            self.expect_only_new_records_to_be_read(members=2)
        with coordinator_lost(self.cluster, "__consumer_offsets", "pause"):
            # the members' requests wait at a broker that wakes up and takes itself for the
            # coordinator
            pass
        self.expect_only_new_records_to_be_read(members=2)

        # Of each group one member crashes and one leaves. Their successor has only the commits to
        # go by.
        for crashing, leaving in zip(members, members[len(CLIENTS) :]):
            crashing.kill()
            leaving.terminate()
        # kcat commits a record that arrives after the signal, and does not print it: so no record
        # comes until it has left. Its exit is not awaited, since librdkafka 2.0 sometimes waits for
        # its own threads for ever after it has left.
        wait_until(
            lambda: not any(self.describe(client)["members"] for client in CLIENTS),
            "empty groups",
            seconds=60,
        )
        self.join_each_group()
        self.expect_only_new_records_to_be_read(members=1)

    def expect_only_new_records_to_be_read(self, members):
        committed = self.written
        self.write()
        self.wait_until_settled(members)
        for client in CLIENTS:
            wait_until(
                lambda: set(self.read_by(client)) == set(range(self.written)),
                f"{client} to print all records",
            )
            self.assertEqual(
                [number for number in self.read_by(client) if number < committed],
                self.read[client],
                client,
            )
            self.read[client] = self.read_by(client)
