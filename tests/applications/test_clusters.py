"""Tests programs that use two Kafka clusters, and the Compose files that have them."""

import json
import pathlib
import tomllib

import pytest

from applications.case import PYTHON, InProject

MIRROR = pathlib.Path(__file__).resolve().parent / "project/mirror_worker.py"
KAFKA = "apache/kafka"


def with_variables(**variables):
    return {"image": KAFKA, "environment": variables}


class Shapes(InProject):
    def further_clusters(self, **services):
        self.write("compose.yaml", json.dumps({"services": services}))
        return {word for word in self.draft()[1].get("with", []) if "=" in word}

    def test_brokers_without_a_common_member_are_separate(self):
        for one in (
            {"image": KAFKA},
            with_variables(KAFKA_CONTROLLER_QUORUM_VOTERS="1@localhost:9093", CLUSTER_ID="same"),
        ):
            self.assertEqual(self.further_clusters(a=one, b=one), {"b=kafka://b:9092"})
        a, b = (with_variables(KAFKA_ZOOKEEPER_CONNECT=f"zk:2181/{path}") for path in "ab")
        self.assertEqual(self.further_clusters(a=a, b=b), {"b=kafka://b:9092"})
        self.assertIn("separate Kafka cluster of b is the server 'b'", self.draft()[0])

    def test_a_common_controller_zookeeper_seed_or_client_makes_one_cluster(self):
        self.write("server.properties", "controller.quorum.bootstrap.servers=a:9093\n")
        for one in (
            with_variables(KAFKA_CFG_CONTROLLER_QUORUM_VOTERS="1@a:9093, 2@b:9093"),
            with_variables(KAFKA_CONTROLLER_QUORUM_VOTERS="1@elsewhere:9093"),
            with_variables(KAFKA_ZOOKEEPER_CONNECT="zk1,zk2/kafka"),
            {"image": "redpandadata/redpanda", "command": "redpanda start --seeds a:33145"},
            {"image": KAFKA, "volumes": ["./server.properties:/etc/kafka/server.properties"]},
        ):
            self.assertEqual(self.further_clusters(a=one, b=one), set(), one)
        plain, client = {"image": KAFKA}, {"build": ".", "environment": ["AT=a:9092,b:9092"]}
        self.assertEqual(self.further_clusters(a=plain, b=plain, client=client), set())

    def test_each_cluster_has_its_registry(self):
        def registry(broker):
            address = f"SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS={broker}:9092"
            return {"image": "confluentinc/cp-schema-registry", "environment": [address]}

        plain = {"image": KAFKA}
        further = self.further_clusters(a=plain, b=plain, x=registry("a"), y=registry("b"))
        self.assertIn("y=schema-registry://y:8081", further)

    def test_a_further_cluster_needs_a_name(self):
        words = "app", "--with", "kafka://b:9092", "--reads", "in", "--writes", "out", "--", "true"
        self.assertIn("NAME=kafka://", self.command(2, *words).stderr)


class Mirror(InProject):
    def mirror(self, status, habit, *options):
        places = "--with", "copy=kafka://copy:9092", "--reads", "orders", "--writes", "copy:orders"
        variables = "--env", "SOURCE=kafka:9092", "--env", "TARGET=copy:9092"
        return self.app(status, *places, *variables, *options, "--", PYTHON, MIRROR, habit)

    @pytest.mark.ci
    def test_init_gives_the_brokers_to_the_cluster_that_is_read(self):
        variables = {"SOURCE": "shop:9092", "TARGET": "archive:9092"}
        services = {"archive": {"image": KAFKA}, "shop": {"image": KAFKA}}
        services["mirror"] = {"build": ".", "environment": variables}
        self.write("compose.yaml", json.dumps({"services": services}))
        self.command(0, "init", "--", PYTHON, MIRROR, "ignores-errors")
        test = tomllib.loads((self.folder / "faultline.toml").read_text())
        self.assertEqual((test["reads"], test["writes"]), (["orders"], ["archive:orders"]))

        # Only this cluster is away, so the commit succeeds.
        ran = self.command(1, "app", "--json", "--faults", "server-down")
        self.assertEqual(json.loads(ran.stdout)["failure"]["mistake"], "delivery-error-ignored")

    @pytest.mark.nightly(every=3)
    def test_a_correct_mirror_holds(self):
        self.mirror(0, "correct")

    @pytest.mark.nightly(every=3)
    def test_a_mirror_with_transactions_holds(self):
        self.mirror(0, "transactional")

    @pytest.mark.nightly(every=3)
    def test_a_commit_before_the_flush_is_named(self):
        self.assertEqual(self.mirror(1, "no-flush")["failure"]["mistake"], "no-flush")
