"""Tests that a command about the whole cluster names the right that its user lacks, and neither
acts nor reports success."""

import re

import coordinators as requests
import pytest
from broker import Broker, wait_until
from coordinators import QUICK, start_coordinators
from wire import Client, batch

from support.program import ANY_STATUS, faultline

pytestmark = pytest.mark.ci

AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"


class SecureCluster:
    """Two brokers. The topic `orders` has its only replica on broker 2."""

    def __init__(self, folder):
        self.folder = folder
        self.files = {"admin": folder / "client.properties"}

    def run(self, user, line, status=0, **options):
        words = *line.split(), "--command-config", self.files[user]
        return faultline(*words, status=status, **options)

    def control(self, line, status=0):
        return faultline("cluster", *line.split(), "--dir", self.folder, status=status)

    def add_user(self, user, *rights):
        self.run("admin", f"user set {user}", input="word\n")
        text = self.files["admin"].read_text()
        text = re.sub(r"(?m)^sasl.username=.*", f"sasl.username={user}", text)
        self.files[user] = self.folder / f"{user}.properties"
        self.files[user].write_text(re.sub(r"(?m)^sasl.password=.*", "sasl.password=word", text))
        for right in rights:
            self.grant(user, right)

    def grant(self, user, right):
        self.run("admin", f"acl add --principal {user} {right}")

    def wait_for(self, user, line, status, text=""):
        """A new ACL or password needs a moment to reach the other broker."""

        def is_so():
            ran = self.run(user, line, ANY_STATUS)
            return ran.returncode == status and text in ran.text

        wait_until(is_so, f"`{line}` to end with {status} and {text!r}")

    def replicas(self):
        return self.run("admin", "topic describe orders --json").json["partitions"][0]["replicas"]


@pytest.fixture
def cluster(tmp_path):
    cluster = SecureCluster(tmp_path / "cluster")
    try:
        cluster.control("up --brokers 2 --secure")
        cluster.run("admin", "topic create orders --partitions 1 --replication-factor 1")
        cluster.run("admin", "reassign start orders:0=2")
        wait_until(lambda: cluster.replicas() == [2], "the move")
        cluster.add_user("ops", "--cluster --operation Alter --operation AlterConfigs")
        cluster.wait_for("ops", "config get broker 1 log.dirs", 0)
        cluster.wait_for("ops", "config get broker 2 log.dirs", 0)
        yield cluster
    finally:
        cluster.control("down", ANY_STATUS)


def test_no_command_acts_or_succeeds_while_a_topic_is_hidden(cluster):
    for line in (
        "health",
        "reassign drain 2 --execute",
        "reassign balance",
        "reassign wait",
        "transaction list --hanging",
        "assess -b " + cluster.control("status --json").json["bootstrap"],
    ):
        ran = cluster.run("ops", line, ANY_STATUS, cwd=cluster.folder)
        assert ran.returncode != 0, line
        assert "lacks Describe on 1 of the cluster's 1 topics (orders)" in ran.text, line
        assert "healthy" not in ran.text
    assert "cordoned.log.dirs=*" not in cluster.run("admin", "config get broker 2").stdout
    assert "may be incomplete" in cluster.run("ops", "topic list").stderr

    cluster.grant("ops", "--topic orders --operation Describe")
    cluster.wait_for("ops", "health", 1, "lacks DescribeConfigs on topics such as orders")
    cluster.grant("ops", "--topic orders --operation DescribeConfigs")
    cluster.wait_for("ops", "health", 0, "healthy")
    cluster.grant("ops", "--topic orders --operation AlterConfigs")
    cluster.wait_for("ops", "reassign drain 2 --execute", 0)
    wait_until(lambda: cluster.replicas() == [1], "the drain")


def test_the_only_copy_is_not_given_up_unknowingly(cluster):
    cluster.control("kill 2")
    cluster.wait_for("admin", "quorum brokers", 0, "fenced")
    for line in ("unregister 2", "unregister 2 --force"):
        assert "lacks Describe" in cluster.run("ops", line, 1).stderr
    assert "fenced" in cluster.run("admin", "quorum brokers").stdout

    cluster.grant("ops", "--topic orders --operation Describe")
    cluster.wait_for("ops", "unregister 2", 1, "the only complete copy of orders-0")
    assert "the only complete copy of orders-0" in cluster.run("ops", "unregister 2 --force").stderr


def test_the_commands_of_a_local_cluster_know_of_hidden_topics(cluster):
    cluster.files["admin"].write_text(cluster.files["ops"].read_text())
    before = cluster.control("status --json").json
    assert before["leaderless"] is None
    for line in ("remove 2", "remove 2 --force", "restart 2"):
        assert "lacks Describe" in cluster.control(line, 1).stderr, line
    after = cluster.control("status --json").json
    assert [node["pid"] for node in after["nodes"]] == [node["pid"] for node in before["nodes"]]


def test_a_plan_needs_the_right_to_see_cordons(cluster):
    cluster.add_user("mover", "--cluster --operation Alter", "--topic * --operation Describe")
    cluster.wait_for("mover", "reassign balance", 1, "to see which brokers are cordoned")


def test_a_user_who_gets_no_total_needs_a_right_on_every_possible_topic(cluster):
    cluster.add_user(
        "monitor",
        "--cluster --operation Describe",
        "--topic orders --operation Describe --operation DescribeConfigs",
    )
    needs = "needs Describe on all topics, or DescribeConfigs on the cluster"
    cluster.wait_for("monitor", "health", 1, needs)
    cluster.grant("monitor", "--topic * --operation Describe")
    cluster.wait_for("monitor", "health", 0, "healthy")
    cluster.grant("monitor", "--topic secret. --prefixed --operation Describe --deny")
    cluster.wait_for("monitor", "health", 1, needs)


@pytest.fixture
def broker():
    """Everything is open, until an ACL for another user covers it."""
    with Broker(*QUICK, AUTHORIZER, "allow.everyone.if.no.acl.found=true") as broker:
        start_coordinators(broker.address)
        broker.run = lambda line, status=0: faultline(
            *line.split(), "-b", broker.address, status=status
        )
        broker.run("topic create orders")
        yield broker


def test_a_transaction_with_a_hidden_id_is_not_aborted_as_hanging(broker):
    *_, producer, epoch = requests.init_producer("till").response(broker.address)
    requests.add_partition("till", producer, epoch, "orders").response(broker.address)
    records = batch(producer=(producer, epoch, 0), transactional=True)
    assert Client(broker.address).produce("orders", records, transactional_id="till") == 0
    hiding = "--principal shop --transactional-id till --operation Write"
    broker.run(f"acl add {hiding}")

    for line in ("transaction abort --hanging --topic orders", "transaction list", "health"):
        ran = broker.run(line, 1)
        assert "on all transactional ids" in ran.text, line
        assert "consumers with read_committed are blocked" not in ran.text

    broker.run(f"acl remove {hiding}")
    assert requests.end_transaction("till", producer, epoch).response(broker.address)[1] == 0
    consume = "consume orders --from earliest -e --isolation-level read_committed"
    wait_until(lambda: broker.run(consume).stdout == "v\n", "the committed record")


def test_hidden_groups_and_offsets_are_not_taken_for_none(broker):
    broker.run("topic create refunds")
    broker.run("group reset-offsets billing --topic orders --topic refunds --to-latest --execute")
    broker.run("acl add --principal shop --topic refunds --operation Read")

    described = broker.run("group describe billing --json")
    assert described.json["lag"] is None
    assert "(refunds)" in described.stderr
    assert "--topic" in broker.run("group reset-offsets billing --to-earliest --execute", 1).stderr
    broker.run("group reset-offsets billing --topic orders --to-earliest --execute")

    broker.run("acl add --principal shop --cluster --group * --operation Describe")
    assert "needs Describe on the cluster" in broker.run("group list", 1).stderr
