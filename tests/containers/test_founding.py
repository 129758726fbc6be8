"""Brokers with --container form one cluster by themselves. They run here as plain processes."""

import os
import re
import shutil
import signal
import socket
import subprocess
import time

import pytest

from support.program import ANY_STATUS, FAULTLINE, faultline

AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"


def eventually(condition, explain=str):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, explain()
        time.sleep(0.05)


class Nodes:
    """Node 0 is the ZooKeeper. Each test process has its own loopback addresses."""

    def __init__(self, folder):
        self.folder, self.processes = folder, {}

    def address(self, node, port=9092):
        number = 0x7F800000 + (os.getpid() % 2**20 << 3) + node + 1
        return f"{socket.inet_ntoa(number.to_bytes(4, 'big'))}:{port}"

    def launch(self, node, *words, variables=None):
        command = FAULTLINE, *words, "--data", f"data-{node}"
        with open(f"log-{node}", "w") as log:
            self.processes[node] = subprocess.Popen(
                command, stdout=log, stderr=log, env=os.environ | (variables or {})
            )

    def start(self, node, *settings, **options):
        words = [word for setting in settings for word in ("--set", setting)]
        self.launch(node, "broker", "--container", *words, **options)

    def start_static(self, node, voters, *settings, roles="broker,controller", **options):
        own = {
            "broker": f"PLAINTEXT://{self.address(node)}",
            "controller": f"CONTROLLER://{self.address(node, 9093)}",
        }
        self.start(
            node,
            f"node.id={node}",
            "cluster.id=shop",
            f"process.roles={roles}",
            "listeners=" + ",".join(own[role] for role in roles.split(",")),
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=" + ",".join(f"{n}@{self.address(n, 9093)}" for n in voters),
            *settings,
            **options,
        )

    def start_zookeeper(self):
        self.launch(0, "zookeeper", "--listen", self.address(0, 2181))

    def start_registered(self, node, broker_id, *settings):
        self.start(
            node,
            f"broker.id={broker_id}",
            f"listeners=PLAINTEXT://{self.address(node)}",
            f"zookeeper.connect={self.address(0, 2181)}/shop",
            *settings,
        )

    def start_in_turn(self, *nodes, settings=()):
        for node in nodes:
            self.start_registered(node, node, *settings)
            self.wait_for(" ready on ", node)

    def log(self, node):
        return (self.folder / f"log-{node}").read_text()

    def logs(self):
        return "\n".join(map(self.log, self.processes))

    def wait_for(self, text, *nodes):
        eventually(lambda: all(text in self.log(node) for node in nodes), self.logs)

    def refusal(self, node):
        assert self.processes[node].wait(60) != 0
        return self.log(node)

    def kill(self, node, empty=False, how=signal.SIGKILL):
        self.processes[node].send_signal(how)
        self.processes[node].wait()
        if empty:
            shutil.rmtree(f"data-{node}")

    def call(self, node, *words, **options):
        return faultline(*words, "-b", self.address(node), **options)

    def wait_until_healthy(self, node, brokers):
        def is_healthy():
            health = self.call(node, "health", status=ANY_STATUS)
            return health.returncode == 0 and f"brokers {brokers}," in health.text

        eventually(is_healthy, lambda: self.logs() + self.call(node, "health").text)

    def write(self, node, replicas):
        self.call(node, "topic", "create", "orders", "--replication-factor", replicas)
        self.call(node, "produce", "orders", input="first\n")

    def read(self, node):
        return self.call(node, "consume", "orders", "--from", "earliest", "--count", 1).stdout


@pytest.fixture
def nodes(folder):
    started = Nodes(folder)
    yield started
    for node in started.processes:
        started.kill(node)


def test_voters_found_a_cluster_and_an_emptied_one_gets_its_vote_back(nodes):
    for node in 3, 1, 2:
        nodes.start_static(node, (1, 2, 3))
    nodes.wait_for(" ready on ", 1, 2, 3)
    assert "node.unprotected" in nodes.log(1)
    nodes.write(1, replicas=3)

    nodes.kill(1, empty=True)
    nodes.start_static(1, (1, 2, 3))
    nodes.wait_for(" ready on ", 1)
    nodes.wait_until_healthy(2, brokers=3)
    assert "unprotected" in nodes.call(2, "health").text
    nodes.kill(2)
    nodes.call(1, "topic", "create", "needs-a-majority", "--replication-factor", 1)
    assert nodes.read(1) == "first\n"


@pytest.mark.ci
def test_acls_apply_to_the_clients_of_an_unprotected_cluster(nodes):
    settings = AUTHORIZER, "allow.everyone.if.no.acl.found=true"
    nodes.start_static(2, [1], *settings, roles="broker")
    nodes.start_static(1, [1], *settings, roles="controller")
    nodes.wait_for(" ready on ", 1, 2)
    nodes.write(2, replicas=1)
    nodes.call(2, "acl", "add", "--principal", "other", "--operation", "all", "--topic", "orders")
    eventually(
        lambda: nodes.call(2, "produce", "orders", input="x\n", status=ANY_STATUS).returncode
    )


@pytest.mark.ci
def test_a_protection_needs_a_mounted_key(nodes):
    settings = AUTHORIZER, "super.users=User:ANONYMOUS"
    nodes.start_static(1, (1, 2, 3), *settings)
    assert "mount that file" in nodes.refusal(1)

    faultline("key", "create", "key")
    for node in 1, 2, 3:
        nodes.start_static(
            node, (1, 2, 3), *settings, variables={"FAULTLINE_CLUSTER_KEY_FILE": "key"}
        )
    nodes.wait_for(" ready on ", 1, 2, 3)
    nodes.kill(1)
    nodes.start_static(1, (1, 2, 3), *settings)
    nodes.wait_until_healthy(1, brokers=3)
    assert "unprotected" not in nodes.logs() + nodes.call(1, "health").text


@pytest.mark.ci
def test_a_sole_voter_has_a_random_key_until_a_broker_joins(nodes, folder):
    nodes.start_static(1, [1])
    nodes.wait_for("cluster shop", 1)
    nodes.write(1, replicas=1)
    assert "unprotected" not in nodes.log(1) and (folder / "data-1/cluster.key").exists()

    nodes.start_static(2, [1], roles="broker")
    nodes.wait_for(" ready on ", 2)
    assert nodes.read(2) == "first\n" and "node.unprotected" in nodes.log(1)


@pytest.mark.ci
def test_a_protected_sole_voter_admits_nobody(nodes):
    nodes.start_static(1, [1], AUTHORIZER)
    nodes.start_static(2, [1], roles="broker")
    nodes.wait_for("auth.wrong_key", 1, 2)
    assert "node.cluster_grows" not in nodes.log(1)
    nodes.processes[2].terminate()
    assert nodes.processes[2].wait(60) == 0


@pytest.mark.ci
def test_a_directory_of_apache_kafka_gets_no_file(nodes, folder):
    (folder / "data-1").mkdir()
    (folder / "data-1/meta.properties").write_text("version=1\nnode.id=1\ncluster.id=shop\n")
    nodes.start_static(1, [1])
    assert "belongs to Apache Kafka" in nodes.refusal(1)
    assert os.listdir("data-1") == ["meta.properties"]


@pytest.mark.ci
def test_brokers_of_one_zookeeper_survive_the_loss_of_the_first(nodes):
    nodes.start_registered(1, -1)
    nodes.start_zookeeper()
    nodes.wait_for("broker 1001 ready", 1)
    for node in 2, 3:
        nodes.start_registered(node, -1)
    # A `health` that begins earlier may still see the quorum of a cluster of one.
    nodes.wait_for(" ready on ", 2, 3)
    nodes.wait_until_healthy(1, brokers=3)
    nodes.write(1, replicas=3)
    nodes.kill(1)
    nodes.call(2, "topic", "create", "needs-a-majority", "--replication-factor", 1)
    assert nodes.read(3) == "first\n"


@pytest.mark.nightly
def test_brokers_of_one_zookeeper_refuse_to_be_two_clusters(nodes):
    nodes.start_zookeeper()
    nodes.start_registered(1, 1)
    nodes.wait_for(" ready on ", 1)
    nodes.start_registered(2, 1)
    assert "a running broker has the id 1" in nodes.refusal(2)

    nodes.kill(1)
    nodes.kill(0, empty=True)
    nodes.start_zookeeper()
    nodes.start_registered(2, 2)
    nodes.wait_for(" ready on ", 2)
    nodes.start_registered(1, 1)
    assert "this one has the data of cluster" in nodes.refusal(1)


@pytest.mark.nightly
def test_the_emptied_first_of_two_brokers_founds_nothing(nodes):
    nodes.start_zookeeper()
    nodes.start_in_turn(1, 2)
    nodes.kill(1, empty=True, how=signal.SIGTERM)
    nodes.start_registered(1, 1)
    eventually(lambda: re.search("node 2 has the data| ready on ", nodes.log(1)), nodes.logs)
    assert " ready on " not in nodes.log(1)

    nodes.kill(2, empty=True, how=signal.SIGTERM)
    nodes.start_registered(2, 2)
    nodes.wait_for(" ready on ", 1, 2)


@pytest.mark.nightly
def test_a_new_cluster_on_an_emptied_zookeeper_yields_to_the_running_one(nodes):
    nodes.start_zookeeper()
    nodes.start_in_turn(1, settings=["cluster.id=shop"])
    nodes.processes[1].send_signal(signal.SIGSTOP)
    nodes.kill(0, empty=True)
    nodes.start_zookeeper()
    nodes.start_in_turn(2, settings=["cluster.id=shop"])
    nodes.processes[1].send_signal(signal.SIGCONT)
    assert "this one has the data of cluster" in nodes.refusal(2)
    assert nodes.processes[1].poll() is None


@pytest.mark.ci
def test_a_broker_without_an_id_comes_back_empty_at_another_address(nodes):
    nodes.start_zookeeper()
    for node in 1, 2:
        nodes.start_registered(node, -1)
        nodes.wait_for("broker 1001 ready", node)
        nodes.kill(node, how=signal.SIGTERM)
