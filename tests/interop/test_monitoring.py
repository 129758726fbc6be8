"""Tests what an operator sees of real brokers: /metrics, /ready, the log, and
`faultline health`."""

import contextlib
import json
import pathlib
import re
import signal
import socket
import subprocess
import tempfile
import time
import unittest

import pytest
from cluster import Cluster
from confluent_kafka import Consumer, KafkaException, TopicPartition
from scraping import TIMEOUT, Scrape, eventually, get
from wire import BROKER, SET, TOPIC, Client, batch

from support import program
from support.program import FAULTLINE

pytestmark = pytest.mark.ci


THROTTLING_QUOTA_EXCEEDED = 89
BY_TOPIC = "kafka_server_brokertopicmetrics_"
REPLICAS = "kafka_server_replicamanager_"
CONTROLLER = "kafka_controller_kafkacontroller_"
# The names that the dashboards and alerts of Strimzi and of kafka_exporter read, and their labels.
NAMES = {
    "": """server_replicamanager_underreplicatedpartitions server_replicamanager_underminisrpartitioncount
        controller_kafkacontroller_offlinepartitionscount controller_kafkacontroller_activecontrollercount
        controller_kafkacontroller_fencedbrokercount controller_controllerstats_uncleanleaderelections_total
        server_replicamanager_leadercount server_replicamanager_partitioncount server_replicamanager_isrshrinks_total
        server_replicamanager_isrexpands_total server_kafkarequesthandlerpool_requesthandleravgidle_percent
        network_socketserver_networkprocessoravgidle_percent log_logmanager_offlinelogdirectorycount
        server_raftmetrics_current_leader server_raftmetrics_current_epoch server_raftmetrics_high_watermark
        server_raftmetrics_log_end_offset server_raftmetrics_commit_latency_avg""",
    "topic": """server_brokertopicmetrics_bytesin_total server_brokertopicmetrics_bytesout_total
        server_brokertopicmetrics_messagesin_total server_brokertopicmetrics_totalproducerequests_total
        server_brokertopicmetrics_totalfetchrequests_total server_brokertopicmetrics_failedproducerequests_total
        server_brokertopicmetrics_failedfetchrequests_total topic_partitions""",
    "topic partition": """cluster_partition_underminisr cluster_partition_atminisr cluster_partition_replicascount log_log_size
        topic_partition_current_offset topic_partition_oldest_offset topic_partition_under_replicated_partition
        topic_partition_in_sync_replica topic_partition_replicas topic_partition_leader_is_preferred""",
    "consumergroup topic partition": "consumergroup_lag consumergroup_current_offset",
    "request quantile": "network_requestmetrics_totaltimems",
    "request error": "network_requestmetrics_errors_total",
    "listener": "server_socket_server_metrics_connection_count",
    "address id": "broker_info",
}


def faultline(address, *words, **options):
    return program.faultline(*words, "-b", address, **options).stdout


def commit(address, group, topic, offsets):
    consumer = Consumer({"bootstrap.servers": address, "group.id": group, "log_level": 0})
    try:
        eventually(
            "the coordinator", lambda: consumer.committed([TopicPartition(topic, 0)], TIMEOUT)
        )
        consumer.commit(
            offsets=[TopicPartition(topic, *offset) for offset in offsets.items()],
            asynchronous=False,
        )
    finally:
        consumer.close()


def ports_of(cluster):
    return {node["node"]: node["metrics"] for node in cluster.status["nodes"]}


def problems(address):
    report = json.loads(faultline(address, "health", "--json", "--timeout", "2000", status=None))
    return {problem["id"]: problem for problem in report.get("problems", [{"id": "unknown"}])}


def log_of(cluster, node):
    return pathlib.Path(cluster.directory, f"node-{node}", "log").read_text()


class Metrics(unittest.TestCase):
    def test_sums_over_all_nodes_count_everything_once_and_a_deleted_topic_vanishes(self):
        with Cluster(
            3, "offsets.topic.num.partitions=3", options=("--controllers", "1")
        ) as cluster:
            address, ports = cluster.address, ports_of(cluster).values()
            for port in ports:
                eventually("readiness", lambda: get(port, "/ready") == (200, "ready\n"))
            # With one replica, the coordinator has to ask other brokers for the ends of two
            # partitions.
            faultline(
                address,
                "topic",
                "create",
                "t",
                "--partitions",
                "3",
                "--replication-factor",
                "1",
                "--config",
                "max.message.bytes=5000",
            )
            faultline(address, "topic", "create", "copied", "--partitions", "2")
            faultline(address, "topic", "create", "copied", status=1)
            for partition in range(3):
                faultline(
                    address,
                    "produce",
                    "t",
                    "-p",
                    str(partition),
                    input="record\n" * 10 * (partition + 1),
                )
            faultline(address, "produce", "copied", input="record\n" * 5)
            faultline(address, "produce", "t", "-p", "0", input="x" * 6000 + "\n", status=1)
            faultline(address, "consume", "t", "--from", "earliest", "--count", "60")
            commit(address, 'a "group"\n', "t", {0: 10, 1: 5, 2: 0})

            seen = eventually(
                "the lag",
                lambda: len((now := Scrape(*ports)).values("kafka_consumergroup_lag")) == 3 and now,
            )
            for labels, names in NAMES.items():
                for name in names.split():
                    found = {
                        frozenset(its) for found, its, _ in seen.samples if found == f"kafka_{name}"
                    }
                    self.assertEqual(found, {frozenset(labels.split())}, name)
            for partition, lag in enumerate((0, 15, 30)):
                labels = {"consumergroup": r"a \"group\"\\x0a", "partition": str(partition)}
                self.assertEqual(seen.values("kafka_consumergroup_lag", **labels), [lag])
            self.assertEqual(seen.values("kafka_topic_partitions", topic="copied"), [2])
            self.assertEqual(seen.values("kafka_topic_partition_replicas", topic="copied"), [3, 3])
            self.assertEqual(len(seen.values("kafka_log_log_size", topic="copied")), 6)
            self.assertEqual(seen.sum("kafka_topic_partition_current_offset", topic="copied"), 5)
            self.assertEqual(seen.sum(BY_TOPIC + "messagesin_total", topic="copied"), 5)
            self.assertEqual(
                seen.sum(BY_TOPIC + "bytesout_total", topic="copied"),
                0,
                "followers are no consumers",
            )
            self.assertEqual(seen.sum(BY_TOPIC + "messagesin_total", topic="t"), 60)
            for direction in ("bytesin_total", "bytesout_total"):
                self.assertEqual(
                    seen.sum(BY_TOPIC + direction, topic="t"),
                    seen.sum("kafka_log_log_size", topic="t"),
                )
            self.assertGreaterEqual(
                seen.sum(BY_TOPIC + "failedproducerequests_total", topic="t"), 1
            )
            errors = seen.sum(
                "kafka_network_requestmetrics_errors_total",
                request="Produce",
                error="MESSAGE_TOO_LARGE",
            )
            self.assertEqual(errors, 1)
            self.assertGreater(
                seen.sum("kafka_network_requestmetrics_errors_total", error="TOPIC_ALREADY_EXISTS"),
                0,
            )
            self.assertEqual(
                (seen.sum(REPLICAS + "leadercount"), seen.sum(REPLICAS + "partitioncount")), (8, 18)
            )
            self.assertEqual(seen.values(CONTROLLER + "activecontrollercount"), [0, 0, 0, 1])

            faultline(address, "topic", "delete", "t")
            eventually(
                "the topic to vanish",
                lambda: all(its.get("topic") != "t" for _, its, _ in Scrape(*ports).samples),
            )

    def test_a_secure_cluster_shows_lag_certificates_and_refused_logins(self):
        options = "--secure", "--metrics"
        with Cluster(3, "offsets.topic.num.partitions=1", options=options) as cluster:
            address, ports = cluster.address, ports_of(cluster).values()
            client, wrong = (
                pathlib.Path(cluster.directory, "client.properties"),
                pathlib.Path(cluster.directory, "wrong"),
            )
            login = ("--command-config", client)
            faultline(
                address,
                "topic",
                "create",
                "t",
                "--partitions",
                "3",
                "--replication-factor",
                "1",
                *login,
            )
            for partition in range(3):
                faultline(address, "produce", "t", "-p", str(partition), *login, input="record\n")
            faultline(
                address, "consume", "t", "-g", "g", "--from", "earliest", "--count", "3", *login
            )
            eventually(
                "the lag", lambda: Scrape(*ports).values("kafka_consumergroup_lag") == [0, 0, 0]
            )
            expiries = Scrape(*ports).values("faultline_certificate_expiry_timestamp_seconds")
            self.assertGreaterEqual(len(expiries), 3)
            self.assertGreater(min(expiries), time.time())
            eventually(
                "a healthy cluster",
                lambda: faultline(address, "health", *login, status=None).startswith("healthy"),
            )

            wrong.write_text(re.sub("sasl.password=.*", "sasl.password=wrong", client.read_text()))
            faultline(address, "health", "--command-config", wrong, status=6)
            refused = Scrape(*ports).sum(
                "kafka_network_requestmetrics_errors_total", error="SASL_AUTHENTICATION_FAILED"
            )
            self.assertGreater(refused, 0)
            self.assertIn(
                "warning auth.login_refused", "".join(log_of(cluster, node) for node in (1, 2, 3))
            )


class Failures(unittest.TestCase):
    def await_log(self, cluster, node, *patterns):
        """Waits until the log has lines for the patterns, in their order."""
        timeline = re.compile(
            r"(?s:.*?)".join(rf"^\d{{4}}-\S+Z {pattern}" for pattern in patterns), re.MULTILINE
        )
        try:
            eventually("the log", lambda: timeline.search(log_of(cluster, node)))
        except AssertionError:
            self.fail(f"expected {patterns} in:\n{log_of(cluster, node)}")

    def test_log_metrics_and_health_tell_of_a_failover_a_lost_quorum_and_the_recovery(self):
        with Cluster(3) as cluster:
            ports = ports_of(cluster)
            faultline(
                cluster.address,
                "topic",
                "create",
                "wide",
                "--partitions",
                "30",
                "--config",
                "min.insync.replicas=2",
            )
            faultline(
                cluster.address, "topic", "create", "strict", "--config", "min.insync.replicas=3"
            )
            faultline(
                cluster.address,
                "topic",
                "create",
                "single",
                "--partitions",
                "3",
                "--replication-factor",
                "1",
            )
            eventually("a healthy cluster", lambda: not problems(cluster.address))
            self.assertRegex(
                faultline(cluster.address, "health"),
                "^healthy: brokers 3, topics 3, partitions 34, problems 0, risks 2\n",
            )
            first = eventually("a leader", lambda: cluster.status["quorum_leader"])
            second, witness = ports.keys() - {first}
            address = cluster.status["nodes"][witness - 1]["address"]

            cluster.run("kill", str(first))
            self.await_log(
                cluster,
                witness,
                f"notice quorum.leader_elected leader=[{second}{witness}] ",
                f"warning cluster.broker_fenced broker={first}",
                rf"notice cluster.leaders_elected partitions=\d+ old_leader={first} new_leaders=\d",
                f"error cluster.partitions_offline partitions=1 old_leader={first} names=single-",
                f"warning cluster.isr_shrank partitions=31 without={first} ",
                "error cluster.below_min_isr partitions=1 names=strict-0 ",
            )
            expected = {
                CONTROLLER + "offlinepartitionscount": 1,
                CONTROLLER + "fencedbrokercount": 1,
                REPLICAS + "underminisrpartitioncount": 1,
                REPLICAS + "underreplicatedpartitions": 31,
            }
            left = ports[second], ports[witness]
            eventually(
                expected,
                lambda: all(Scrape(*left).sum(name) == count for name, count in expected.items()),
            )
            self.assertGreaterEqual(Scrape(*left).sum(REPLICAS + "isrshrinks_total"), 31)
            found = eventually(
                "the diagnosis", lambda: "under_min_isr" in (now := problems(address)) and now
            )
            self.assertEqual(found["under_min_isr"]["partitions"], ["strict:0"])
            self.assertEqual(len(found["under_replicated"]["partitions"]), 30)
            for problem in (
                "fenced_broker",
                "offline_partitions",
                "under_min_isr",
                "under_replicated",
            ):
                self.assertEqual(found[problem]["nodes"], [first])
            self.assertRegex(
                faultline(address, "health", status=1),
                rf"^critical: (?s:.*)fix: +bring back .* broker {first}",
            )

            cluster.run("kill", str(second))
            self.await_log(
                cluster,
                witness,
                "warning cluster.broker_fenced",
                "error quorum.lost .* voters=1,2,3",
            )
            self.assertEqual(
                Scrape(ports[witness]).values("kafka_server_raftmetrics_current_leader"), [-1]
            )
            self.assertIn("no_quorum_leader", problems(address))

            cluster.run("up")
            self.await_log(
                cluster,
                witness,
                "error quorum.lost",
                "notice quorum.regained",
                f"notice cluster.broker_unfenced broker={first}",
                f"notice cluster.isr_expanded .* with={first}",
            )
            eventually("a healthy cluster", lambda: not problems(address))
            self.assertLess(log_of(cluster, witness).count("\n"), 100)
            self.assertLessEqual(
                log_of(cluster, first).count("names=wide "), 1, "old records are not reported again"
            )

    def test_health_and_metrics_show_refused_writes_while_a_disk_has_free_bytes(self):
        with Cluster(1, f"disk.reserve.bytes={2**50}") as cluster:
            self.assertIn(" refuses writes", problems(cluster.address)["full_directory"]["what"])
            self.assertEqual(Scrape(ports_of(cluster)[1]).values("faultline_disk_full"), [1])

    def test_health_and_metrics_show_a_failed_repair_until_the_damage_is_gone(self):
        with Cluster(1) as cluster:
            address = cluster.address

            def await_unrepaired(*partitions):
                eventually(
                    partitions,
                    lambda: (
                        problems(address).get("failed_repair", {}).get("partitions", [])
                        == [*partitions]
                    ),
                )
                self.assertEqual(
                    Scrape(ports_of(cluster)[1]).values("faultline_unrepaired_replicas"),
                    [len(partitions)],
                )

            faultline(address, "topic", "create", "t")
            for value in ("first", "second", "third"):
                faultline(address, "produce", "t", input=value + "\n")
            cluster.run("restart", "1")
            eventually("a healthy cluster", lambda: not problems(address))
            segment = next(pathlib.Path(cluster.directory).rglob("t-0/*.log"))
            whole = segment.read_bytes()
            with open(segment, "r+b", buffering=0) as file:
                file.write(whole.replace(b"second", b"Second"))
                faultline(
                    address,
                    "consume",
                    "t",
                    "--from",
                    "earliest",
                    "--exit-at-end",
                    "--timeout",
                    "1000",
                    status=None,
                )
                await_unrepaired("t:0")
                file.seek(0)
                file.write(whole)
            await_unrepaired()

    def test_an_open_quorum_port_is_reported_and_peers_without_credentials_keep_no_client_out(self):
        settings = ("listener.name.controller.ssl.client.auth=none", "max.connections=20")
        with Cluster(3, *settings, options=("--secure",)) as cluster:
            login = ("--command-config", pathlib.Path(cluster.directory, "client.properties"))
            self.assertIn("warning auth.quorum_port_open", log_of(cluster, 1))
            report = json.loads(faultline(cluster.address, "health", "--json", *login, status=1))
            self.assertIn(
                ("open_quorum_port", [1, 2, 3]),
                [(problem["id"], problem["nodes"]) for problem in report["problems"]],
            )

            address = cluster.status["nodes"][0]["address"]
            own_settings = "".join(
                path.read_text()
                for path in pathlib.Path(cluster.directory, "node-1").glob("*.properties")
            )
            for port in (
                re.search(r"^controller.listeners=.*:(\d+)", own_settings, re.MULTILINE)[1],
                address.split(":")[1],
            ):
                evicted_before = log_of(cluster, 1).count("server.connection_evicted")
                with contextlib.ExitStack() as silent:
                    for _ in range(20):
                        silent.enter_context(socket.create_connection(("127.0.0.1", int(port))))
                    faultline(address, "topic", "list", *login)
                self.assertGreater(
                    log_of(cluster, 1).count("server.connection_evicted"), evicted_before
                )

    def test_health_tells_an_unreachable_cluster_from_a_sick_one(self):
        report = json.loads(
            faultline("127.0.0.1:1", "health", "--json", "--timeout", "200", status=6)
        )
        self.assertEqual(report["status"], "unknown")


class Limits(unittest.TestCase):
    def assert_full(self, cluster, limit):
        """Returns the problem that `health` reports."""
        problem = problems(cluster.address)["full_limit"]
        self.assertIn(limit, problem["what"])
        seen = Scrape(ports_of(cluster)[1])
        self.assertEqual(seen.values("faultline_limit_full", limit=limit), [1])
        self.assertEqual(seen.sum("faultline_limit_full"), 1)
        self.assertGreater(seen.sum("faultline_limit_refusals_total", limit=limit), 0)
        self.assertEqual(log_of(cluster, 1).count(f"limit.write_refused limit={limit} "), 1)
        return problem

    def test_a_full_limit_shows_in_log_metrics_and_health_until_it_has_capacity(self):
        settings = (
            "max.producers.per.partition=2",
            "group.coordinator.max.bytes=8000",
            "transaction.coordinator.max.bytes=4000",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
        )
        with Cluster(1, *settings) as cluster:
            address = cluster.address
            client = Client(address)

            def init_producer(name):
                return client.call(22, 0, "si", [name, 10_000], "ihqh")[1:]

            faultline(address, "topic", "create", "t")
            self.assertEqual(problems(address), {})
            codes = [
                client.produce("t", batch(producer=(*init_producer(None)[1:], 0))) for _ in range(4)
            ]
            self.assertEqual(codes, [0, 0, THROTTLING_QUOTA_EXCEEDED, THROTTLING_QUOTA_EXCEEDED])
            problem = self.assert_full(cluster, "max.producers.per.partition")
            self.assertEqual(problem["partitions"], ["t:0"])
            faultline(address, "topic", "delete", "t")
            eventually("health", lambda: not problems(address))

            faultline(address, "topic", "create", "u")
            with self.assertRaises(KafkaException):
                for number in range(20):
                    commit(address, f"group-{number}", "u", {0: 0})
            self.assert_full(cluster, "group.coordinator.max.bytes")
            faultline(address, "topic", "delete", "u")
            eventually("health", lambda: not problems(address))

            client.call(10, 1, "sb", ["id", 1], "ihsisi")  # FindCoordinator creates the topic.
            eventually("the coordinator", lambda: init_producer("id")[0] == 0)
            codes = [init_producer(f"id-{number}")[0] for number in range(10)]
            self.assertEqual(codes[-1], THROTTLING_QUOTA_EXCEEDED)
            self.assert_full(cluster, "transaction.coordinator.max.bytes")


class Logs(unittest.TestCase):
    def test_each_administrative_change_is_logged_with_its_principal_and_without_secrets(self):
        authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
        settings = (authorizer, "super.users=User:ANONYMOUS", "offsets.topic.num.partitions=1")
        with Cluster(1, *settings) as cluster:
            address = cluster.address
            client = Client(address)
            faultline(address, "topic", "create", "t", "--config", "retention.ms=60000")
            faultline(address, "topic", "create", "t", status=1)
            faultline(address, "topic", "grow", "t", "2")
            client.alter(TOPIC, "t", ("retention.ms", SET, "1"), validate_only=True)
            client.alter(TOPIC, "t", ("retention.ms", SET, "60000"), ("segment.ms", SET, "70000"))
            client.alter(BROKER, "1", ("metric.reporters", SET, "secret"))
            client.call(21, 0, "[s[iq]]i", [[["t", [[0, -1]]]], 10_000], "i[s[iqh]]")
            client.reassign("t", [1])
            faultline(address, "user", "set", "bob", "--mechanism=SCRAM-SHA-256", input="secret\n")
            for verb in ("add", "remove"):
                faultline(address, "acl", verb, "--principal=bob", "--topic=t", "--operation=Read")
            quota = [[["user", "bob"]], [["producer_byte_rate", 0x4090 << 48, 0]]]  # 1024.0
            client.call(49, 0, "[[ss][sqb]]b", [[quota], 0], "i[hs[ss]]")
            commit(address, "g", "t", {0: 0})
            faultline(address, "group", "delete", "g")
            faultline(address, "topic", "delete", "t")
            client.topic("on-demand", create=True)
            many = [[f"{number:0100}", 1, 1, [], []] for number in range(12)]
            client.call(19, 4, "[sih[i<i>][ss]]ib", [many, 10_000, 0], "i[shs]")
            log = log_of(cluster, 1)

        prefix = r"notice admin\.(\w+) principal=User:ANONYMOUS host=127.0.0.1 outcome=done"
        *lines, first, second = re.findall(prefix + r' changes="?(.*?)"?$', log, re.MULTILINE)
        self.assertEqual(
            lines,
            [
                ("topics_created", "t retention.ms=60000"),
                ("partitions_added", "t to 2 partitions"),
                ("settings_changed", "topic t segment.ms=70000"),
                ("settings_changed", "broker 1 metric.reporters=(hidden)"),
                ("records_deleted", "t-0 before offset 0"),
                ("partitions_reassigned", "t-0 to 1"),
                ("users_changed", "bob SCRAM-SHA-256 set"),
                ("acls_created", "Allow User:bob from * to Read Topic:t (Literal)"),
                ("acls_deleted", "Allow User:bob from * to Read Topic:t (Literal)"),
                ("quotas_changed", "user bob producer_byte_rate=1024"),
                ("groups_deleted", "g"),
                ("topics_deleted", "t"),
                ("topics_created", "on-demand"),
            ],
        )
        self.assertEqual(f"{first[1]}; {second[1]}".split("; "), [topic[0] for topic in many])
        self.assertNotIn("secret", log)

    def test_every_line_on_stderr_is_json_also_that_of_a_failed_start(self):
        data = self.enterContext(tempfile.TemporaryDirectory(prefix="faultline-monitoring-"))
        log = pathlib.Path(data, "log")
        command = [
            FAULTLINE,
            "broker",
            "--data",
            f"{data}/data",
            "--listen",
            "127.0.0.1:0",
            "--log-format",
            "json",
            "--set",
            "metrics.listener=127.0.0.1:0",
            "--set",
            "metrics.num.samples=2",
        ]
        with (
            log.open("a") as errors,
            subprocess.Popen(command, stdout=subprocess.PIPE, stderr=errors) as broker,
        ):
            try:
                self.assertIn(b" ready on ", broker.stdout.readline())
                broker.send_signal(signal.SIGHUP)
                eventually("the line", lambda: "signal_ignored" in log.read_text())
                self.assertEqual(
                    subprocess.run(command, stderr=errors, timeout=TIMEOUT).returncode, 2
                )
            finally:
                broker.terminate()
        events = [json.loads(line) for line in log.read_text().splitlines()]
        self.assertLessEqual(
            {
                ("warning", "program", "message"),
                ("error", "program", "message"),
                ("notice", "node", "stopping"),
                ("notice", "monitor", "listening"),
                ("notice", "cluster", "broker_left"),
            },
            {(event["level"], event["component"], event["event"]) for event in events},
        )
        self.assertTrue(all(event["time"].endswith("Z") for event in events))
