"""Tests the alerts and the dashboard of packaging/, in Debian's Prometheus."""

import json
import pathlib
import re
import socket
import subprocess
import tempfile
import unittest
import urllib.parse

import pytest
from cluster import Cluster
from scraping import TIMEOUT, eventually, get
from test_monitoring import commit, faultline, ports_of

pytestmark = [pytest.mark.ci, pytest.mark.needs("prometheus")]


PACKAGING = pathlib.Path(__file__).resolve().parents[2] / "packaging"
ALERTS = PACKAGING / "prometheus" / "alerts.yml"
# For each alert: its series, each with a value that is just healthy and one that is just not.
SAMPLES = {
    "KafkaOfflinePartitions": [("kafka_controller_kafkacontroller_offlinepartitionscount", 0, 1)],
    "KafkaUnderMinIsrPartitions": [("kafka_server_replicamanager_underminisrpartitioncount", 0, 1)],
    "KafkaUnderReplicatedPartitions": [
        ("kafka_server_replicamanager_underreplicatedpartitions", 0, 1)
    ],
    "KafkaNotOneController": [("kafka_controller_kafkacontroller_activecontrollercount", 1, 0)],
    "KafkaOtherHistory": [("faultline_quorum_other_history_nodes", 0, 1)],
    "KafkaDiskNearlyFull": [
        ("faultline_disk_free_bytes", 15, 14),
        ("faultline_disk_total_bytes", 100, 100),
    ],
    "KafkaDiskFull": [("faultline_disk_full", 0, 1)],
    "KafkaLimitFull": [("faultline_limit_full", 0, 1)],
    "KafkaWritesRefused": [("faultline_limit_refusals_total", 7, 8)],
    "KafkaRepairFailed": [("faultline_unrepaired_replicas", 0, 1)],
    "KafkaShareGroupStopped": [("faultline_share_stopped_partitions", 0, 1)],
    "KafkaUncleanElection": [
        ("kafka_controller_controllerstats_uncleanleaderelections_total", 7, 8)
    ],
    "ZooKeeperTreeFull": [("faultline_zookeeper_tree_full", 0, 1)],
    "KafkaOfflineLogDirectory": [("kafka_log_logmanager_offlinelogdirectorycount", 0, 1)],
    "KafkaBrokerGone": [("up", 1, 0)],
    "KafkaConsumerLag": [("kafka_consumergroup_lag", 1000, 1001)],
    "KafkaCertificateExpires": [
        ("faultline_certificate_expiry_timestamp_seconds", 31 * 86400, 30 * 86400)
    ],
}


def dashboard_expressions():
    dashboard = json.loads((PACKAGING / "grafana" / "faultline.json").read_text())
    found = [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", ())]
    for variable in dashboard["templating"]["list"]:
        for series, label in re.findall(r"label_values\((.*), (\w+)\)", variable["query"]):
            found.append(f"count by ({label}) ({series})")
    values = {"$job": "faultline", "$topic": ".*", "$__rate_interval": "1m", "$__range": "1h"}
    return [re.sub(r"\$\w+", lambda name: values[name[0]], expression) for expression in found]


def alert_measures():
    """What the alerts compare with their limits. Only a cluster with TLS has certificates, and no
    broker has a tree."""
    measures = re.findall(r"expr: (.*) (?:>|<|!=|==) ", ALERTS.read_text())
    return [measure for measure in measures if not re.search("certificate|zookeeper", measure)]


class Prometheus(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(prefix="faultline-prometheus-"))
        )

    def promtool(self, *arguments):
        done = subprocess.run(
            ["promtool", *arguments], capture_output=True, text=True, timeout=TIMEOUT
        )
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def start(self, targets):
        # JSON is YAML too.
        (self.folder / "prometheus.yml").write_text(
            json.dumps(
                {
                    "global": {"scrape_interval": "2s", "evaluation_interval": "500ms"},
                    "rule_files": [str(ALERTS)],
                    "scrape_configs": [
                        {"job_name": "faultline", "static_configs": [{"targets": targets}]}
                    ],
                }
            )
        )
        # The kernel gives the port of a bound socket to no other process, but Prometheus may bind
        # it too.
        reservation = self.enterContext(socket.socket())
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{reservation.getsockname()[1]}"
        process = self.enterContext(
            subprocess.Popen(
                [
                    "prometheus",
                    f"--config.file={self.folder}/prometheus.yml",
                    f"--storage.tsdb.path={self.folder}/data",
                    f"--web.listen-address={self.address}",
                    "--log.level=error",
                ]
            )
        )
        self.addCleanup(process.kill)

    def query(self, expression):
        status, body = get(
            self.address, "/api/v1/query?" + urllib.parse.urlencode({"query": expression})
        )
        self.assertIn(status, (200, 503), f"{expression}: {body}")
        return json.loads(body)["data"]["result"] if status == 200 else []

    def alerts(self, state):
        return {
            series["metric"]["alertname"]
            for series in self.query(f'ALERTS{{alertstate="{state}"}}')
        }

    def test_each_alert_fires_beyond_its_limit_and_not_at_it(self):
        self.promtool("check", "config", PACKAGING / "prometheus" / "prometheus.yml")
        self.assertEqual(re.findall(r"alert: (\w+)", ALERTS.read_text()), list(SAMPLES))
        tests = [
            {
                "interval": "1m",
                "input_series": [
                    {"series": name + '{job="faultline"}', "values": f"{good}x5 {bad}x5"}
                    for name, good, bad in series
                ],
                "promql_expr_test": [
                    {"expr": "ALERTS", "eval_time": "5m", "exp_samples": []},
                    {
                        "expr": 'count by (alertname) (ALERTS{alertstate="firing"})',
                        "eval_time": "10m",
                        "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1}],
                    },
                ],
            }
            for alert, series in SAMPLES.items()
        ]
        (self.folder / "tests.yml").write_text(
            json.dumps({"rule_files": [str(ALERTS)], "tests": tests})
        )
        self.promtool("test", "rules", self.folder / "tests.yml")

    def test_a_killed_broker_raises_its_alerts_and_every_expression_has_data(self):
        with Cluster(3, "offsets.topic.num.partitions=1") as cluster:
            self.start(list(ports_of(cluster).values()))
            address = cluster.address
            faultline(address, "topic", "create", "t", "--config", "min.insync.replicas=3")
            faultline(address, "topic", "create", "t", status=1)
            faultline(
                address,
                "topic",
                "create",
                "single",
                "--partitions",
                "3",
                "--replication-factor",
                "1",
            )
            faultline(address, "produce", "t", input="record\n" * 2000)
            commit(address, "slow", "t", {0: 1})
            for expression in dashboard_expressions() + alert_measures():
                eventually(f"data for {expression}", lambda: self.query(expression))
            expected = {
                "KafkaOfflinePartitions",
                "KafkaUnderMinIsrPartitions",
                "KafkaUnderReplicatedPartitions",
            }
            self.assertFalse(expected & self.alerts("firing"))

            cluster.run("kill", "3")
            eventually(expected, lambda: self.alerts("firing") >= expected | {"KafkaConsumerLag"})
            self.assertIn("KafkaBrokerGone", self.alerts("pending"))
