"""Tests programs that use two Kafka clusters, and the Compose files that have them."""

import json
import pathlib
import tomllib

import pytest

from applications.case import PYTHON, InProject
from applications.mistakes import app
from support.program import FAULTLINE

MIRROR = pathlib.Path(__file__).resolve().parent / "mirror_worker.py"
KAFKA = "apache/kafka"
REDPANDA = "redpandadata/redpanda"
ZOOKEEPER = {"image": "zookeeper"}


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
            with_variables(
                KAFKA_CONTROLLER_QUORUM_VOTERS="1@0.0.0.0:9093",
                KAFKA_LISTENERS="A://localhost:29092,B://0.0.0.0:9092",
            ),
        ):
            self.assertEqual(self.further_clusters(a=one, b=one), {"b=kafka://b:9092"})
        a, b = (with_variables(KAFKA_ZOOKEEPER_CONNECT=f"zk:2181/{path}") for path in "ab")
        self.assertEqual(self.further_clusters(a=a, b=b, zk=ZOOKEEPER), {"b=kafka://b:9092"})
        self.assertIn("separate cluster of b is the server 'b'", self.draft()[0])

    def test_a_common_controller_zookeeper_seed_or_client_makes_one_cluster(self):
        self.write("server.properties", "controller.quorum.bootstrap.servers=a:9093\n")
        for one in (
            with_variables(KAFKA_CFG_CONTROLLER_QUORUM_VOTERS="1@a:9093, 2@b:9093"),
            {"image": KAFKA, "volumes": [".:/mnt/shared/config"]},
            {"image": REDPANDA, "command": "redpanda start --seeds a:33145"},
            {"image": KAFKA, "volumes": ["./server.properties:/etc/kafka/server.properties"]},
        ):
            self.assertEqual(self.further_clusters(a=one, b=one), set(), one)
            self.assertNotIn("do not show", self.draft()[0])
        plain, client = {"image": KAFKA}, {"build": ".", "environment": ["AT=a:9092, b:9092"]}
        self.assertEqual(self.further_clusters(a=plain, b=plain, client=client), set())

    def test_the_members_of_one_ensemble_have_one_cluster(self):
        member = ZOOKEEPER | {"environment": ["ZOO_SERVERS=server.1=y:2888 server.2=z:2888"]}
        a, b = (with_variables(KAFKA_ZOOKEEPER_CONNECT=f"{host}:2181") for host in "yz")
        self.assertEqual(self.further_clusters(a=a, b=b, y=member, z=member), set())

    def test_a_broker_whose_cluster_is_not_known_joins_the_first(self):
        self.write("redpanda.yaml", "redpanda: {seed_servers: [{host: {address: a}}]}")
        for b in (
            with_variables(KAFKA_CONTROLLER_QUORUM_VOTERS="1@10.0.0.2:9093"),
            with_variables(KAFKA_ZOOKEEPER_CONNECT="localhost:2181"),
            with_variables(ZOOKEEPER_IP="zk"),
            {"image": REDPANDA, "command": "redpanda start -s a:33145"},
            {"image": REDPANDA, "volumes": ["./redpanda.yaml:/etc/redpanda/redpanda.yaml"]},
        ):
            self.assertEqual(self.further_clusters(a={"image": KAFKA}, b=b), set(), b)
            self.assertIn("of 'b' do not show its Kafka cluster", self.draft()[0])

    def test_each_cluster_has_its_registry(self):
        def registry(broker):
            address = f"SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS={broker}:9092"
            return {"image": "confluentinc/cp-schema-registry", "environment": [address]}

        plain = {"image": KAFKA}
        further = self.further_clusters(a=plain, b=plain, x=registry("a"), y=registry("b"))
        self.assertIn("y=schema-registry://y:8081", further)
        further = self.further_clusters(a={"image": REDPANDA}, b={"image": REDPANDA})
        self.assertEqual(further, {"b-cluster=kafka://b:9092", "b=schema-registry://b:8081"})

    def test_the_brokers_do_not_take_a_usual_address_of_a_further_cluster(self):
        self.write("Dockerfile", 'CMD ["sleep", "9"]')
        services = {"a": {"image": KAFKA}, "kafka": {"image": KAFKA}, "own": {"build": "."}}
        self.write("compose.yaml", json.dumps({"services": services}))
        text = self.command(0, "init", "--no-watch", "--print").stdout
        (test,) = tomllib.loads(text)["test"].values()
        self.assertEqual(test["with"], ["kafka-cluster=kafka://kafka:9092"])
        self.assertEqual(test["broker_addresses"], ["a:9092"])

    def test_an_empty_alias_is_no_crash(self):
        self.further_clusters(a={"image": KAFKA, "networks": {"own": {"aliases": [""]}}})

    def test_a_further_cluster_takes_no_input(self):
        words = "--with", "b=kafka://b:9092", "--reads", "b:in", "--writes", "out", "--", "true"
        self.assertIn("gets no input", self.command(2, "app", *words).stderr)

    def test_a_further_cluster_needs_a_name(self):
        words = "app", "--with", "kafka://b:9092", "--reads", "in", "--writes", "out", "--", "true"
        self.assertIn("NAME=kafka://", self.command(2, *words).stderr)


class Mirror(InProject):
    def mirror(self, status, habit, *options):
        places = "--with", "copy=kafka://copy:9092", "--reads", "orders", "--writes", "copy:orders"
        variables = "--env", "SOURCE=kafka:9092", "--env", "TARGET=copy:9092"
        result = app(
            FAULTLINE, self.folder, *places, *variables, *options, "--", PYTHON, MIRROR, habit
        )
        self.assertEqual(result["status"], status, result["text"])
        return result

    def init(self, status, habit):
        """The cluster that it reads comes second, and the other one has the usual address."""
        variables = {"SOURCE": "shop:9092", "TARGET": "localhost:9092"}
        services = {"archive": {"image": KAFKA, "ports": ["9092:9092"]}, "shop": {"image": KAFKA}}
        services["mirror"] = {"build": ".", "environment": variables}
        self.write("compose.yaml", json.dumps({"services": services}))
        return self.command(status, "init", "--", PYTHON, MIRROR, habit).stdout

    @pytest.mark.ci
    def test_init_gives_the_brokers_to_the_cluster_that_is_read(self):
        self.init(0, "ignores-errors")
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

    @pytest.mark.nightly(every=3)
    def test_init_says_that_a_second_input_is_not_tested(self):
        self.assertIn("That cluster gets no input", self.init(6, "reads-both"))

    @pytest.mark.nightly(every=3)
    def test_an_output_has_records_as_a_topic_of_the_brokers_has(self):
        options = "--faults", "kill", "--records", 10, "--partitions", 1
        self.mirror(0, "one-key", "--guarantee", "last-value", *options)
        result = self.mirror(1, "binary", "--guarantee", "exactly-once", "--id", "input", *options)
        self.assertIn(" of 10 records", result["text"])

    @pytest.mark.nightly(every=3)
    def test_a_later_commit_does_not_write_an_aborted_record(self):
        result = self.mirror(1, "aborts", "--faults", "late-response", "--records", 24)
        in_this_run = result["text"].partition("What the program did")[2].partition("\n\n")[0]
        self.assertEqual(in_this_run.count("EndTxn"), 1, result["text"])

    @pytest.mark.nightly(every=3)
    def test_no_line_of_a_service_that_does_not_write_the_output_is_blamed(self):
        self.write(
            "faultline.toml",
            f"""
            reads = ["orders"]
            writes = ["copies"]
            topics = ["between"]
            [service.first]
            command = ["{PYTHON}", "{MIRROR}", "correct"]
            environment = {{SOURCE = "kafka", TARGET = "kafka", TO = "between"}}
            [service.second]
            command = ["{PYTHON}", "{MIRROR}", "no-flush"]
            environment = {{SOURCE = "kafka", TARGET = "kafka", FROM = "between", TO = "copies"}}
            """,
        )
        self.assertNotIn("last handled", self.app(1, "--faults", "kill", "--records", 10)["text"])
