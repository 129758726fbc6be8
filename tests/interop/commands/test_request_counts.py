"""A command's requests do not multiply with the topics or transactions that it works on."""

import coordinators
import pytest
from cluster import Cluster
from scraping import Scrape
from wire import SET, TOPIC, Client, batch

from bench.breadth import kafka_state
from bench.breadth.stage import BROKER_SETTINGS, SharedClusters, Stage
from support.program import FAULTLINE

COUNT = 40
NAMES = [f"name-{index}" for index in range(COUNT)]
FEW = COUNT // 2
THROTTLE = "leader.replication.throttled.replicas"


class CountingBroker:
    def __init__(self, cluster, folder):
        (node,) = cluster.status["nodes"]
        self.address, self.metrics = node["address"], node["metrics"]
        self.stage = Stage({"servers": self.address}, 1, folder, SharedClusters(FAULTLINE, folder))

    def requests(self):
        return sum(Scrape(self.metrics).values("kafka_network_requestmetrics_requests_total"))

    def with_few_requests(self, *words):
        before = self.requests()
        result = coordinators.faultline(self.address, *words)
        assert 0 < self.requests() - before <= FEW
        return result


@pytest.fixture(scope="module")
def broker(tmp_path_factory):
    with Cluster(1, *BROKER_SETTINGS, "transaction.partition.verification.enable=false") as cluster:
        broker = CountingBroker(cluster, tmp_path_factory.mktemp("counts"))
        kafka_state.create_topics(broker.stage, NAMES)
        coordinators.start_coordinators(broker.address)
        yield broker


def test_the_offsets_of_many_topics_are_reset_and_described_together(broker):
    reset = "group", "reset-offsets", "readers", "--to-latest", "--execute", "--json"
    planned = broker.with_few_requests(*reset, *(f"--topic={name}" for name in NAMES))
    described = broker.with_few_requests("group", "describe", "readers", "--json")
    for rows in planned, described["offsets"]:
        assert sorted(row["topic"] for row in rows) == sorted(NAMES)
    assert described["lag"] == 0


def test_named_topics_are_looked_up_together_and_a_missing_one_is_named(broker):
    assert len(broker.with_few_requests("leaders", "elect", *NAMES, "--json")) == COUNT
    search = "transaction", "list", "--hanging", f"--topic={NAMES[0]}"
    for name, shown in ("absent", "absent"), (f"{NAMES[1]}:1", f"{NAMES[1]}-1"):
        complaint = coordinators.faultline(broker.address, *search, f"--topic={name}", status=1)
        assert "UNKNOWN_TOPIC_OR_PARTITION" in complaint and shown in complaint


def test_the_throttles_of_many_topics_are_removed_together(broker):
    client, throttled = Client(broker.address), (NAMES[0], NAMES[-1])
    for name in throttled:
        assert client.alter(TOPIC, name, [THROTTLE, SET, "0:1"]) == 0
    broker.with_few_requests("reassign", "wait")
    assert not any(client.describe(TOPIC, name)[THROTTLE]["value"] for name in throttled)


def test_open_transactions_are_described_together_and_do_not_count_as_hanging(broker):
    with broker.stage.cleanup:
        kafka_state.use_open_transactions(broker.stage, NAMES, NAMES[0])
        assert broker.with_few_requests("transaction", "list", "--hanging", "--json") == []


def test_hanging_transactions_are_aborted_together(broker):
    client = Client(broker.address)
    for producer, topics in ("wide", NAMES), ("narrow", NAMES[:1]):
        *_, producer_id, epoch = coordinators.init_producer(producer).response(broker.address)
        records = batch(producer=(producer_id, epoch, 0), transactional=True)
        for topic in topics:
            assert client.produce(topic, records, transactional_id=producer) == 0

    abort = "transaction", "abort", "--hanging", "--json", *(f"--topic={name}" for name in NAMES)
    assert [row["outcome"] for row in broker.with_few_requests(*abort)] == ["aborted"] * (COUNT + 1)
    assert broker.with_few_requests("transaction", "list", "--hanging", "--json") == []


def test_acl_remove_removes_as_many_as_acl_add_has_added(broker):
    rights = "--principal=ann", "--operation=Read", *(f"--topic=t{n}" for n in range(1500))
    coordinators.faultline(broker.address, "acl", "add", *rights)
    coordinators.faultline(broker.address, "acl", "add", *rights[:3], "--prefixed")
    assert broker.with_few_requests("acl", "remove", *rights).startswith("removed 1500 ACLs")
    (left,) = coordinators.faultline(broker.address, "acl", "list", "--json")
    assert left["name"] == "t0"
