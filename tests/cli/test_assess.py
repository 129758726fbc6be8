"""Tests that `faultline assess` gives Kafka's known answers, proves its fixes, and keeps
secrets."""

import json
import signal
import subprocess
import time
from xml.etree import ElementTree

import pytest

from support.program import FAULTLINE, InFolder

SECRET = "hunter2"
SAFE = ("--set", "min.insync.replicas=2")


# Each setting that Kafka's documentation ties to durability, order or availability, with a risky
# value.
# These show in a cell: the setting, the fault, the column, and what else the case needs.
RISKY_CELLS = [
    ("broker.default.replication.factor=1", "lost-disk", "lost", ()),
    ("topic.replication.factor=1", "lost-disk", "lost", ()),
    ("topic.min.insync.replicas=1", "last-replica", "lost", ()),
    ("topic.min.insync.replicas=3", "rolling-restart", "no_writes", ()),
    ("broker.min.insync.replicas=3", "rolling-restart", "no_writes", ()),
    ("topic.unclean.leader.election.enable=true", "stale-replica", "lost", SAFE),
    ("topic.flush.messages=100000", "power-all", "lost", SAFE),
    ("broker.offsets.topic.replication.factor=1", "kill-coordinator", "no_reads", SAFE),
    ("broker.controlled.shutdown.enable=false", "rolling-restart", "no_writes", SAFE),
    ("producer.acks=0", "kill-leader", "lost", SAFE),
    ("producer.acks=1", "short-pause-leader", "lost", SAFE),
    ("producer.retries=0", "kill-leader", "failed", SAFE),
    ("producer.enable.idempotence=false", "kill-leader", "duplicated", SAFE),
    (
        "producer.delivery.timeout.ms=5000",
        "kill-leader",
        "failed",
        (*SAFE, "--set", "producer.request.timeout.ms=2000"),
    ),
    ("producer.request.timeout.ms=100000", "pause-leader", "no_writes", SAFE),
    ("consumer.session.timeout.ms=120000", "kill-consumer", "no_reads", SAFE),
    ("consumer.enable.auto.offset.store=true", "kill-consumer", "lost", (*SAFE, "--work", "500ms")),
]
# These get a warning.
RISKY_WARNINGS = """
    broker.offsets.topic.replication.factor=2 broker.transaction.state.log.replication.factor=1
    broker.transaction.state.log.min.isr=1 broker.unclean.leader.election.enable=true broker.auto.create.topics.enable=true
    broker.auto.leader.rebalance.enable=false broker.replica.lag.time.max.ms=600000 broker.broker.session.timeout.ms=45000
    broker.log.retention.ms=60000 broker.log.retention.minutes=1 broker.log.retention.hours=1 broker.log.retention.bytes=9999999
    broker.log.cleanup.policy=compact broker.log.dirs=/tmp/logs broker.offsets.retention.minutes=5
    broker.producer.id.expiration.ms=1000 topic.retention.ms=60000 topic.retention.bytes=9999999 topic.cleanup.policy=compact
    producer.max.block.ms=0 producer.partitioner.ignore.keys=true producer.max.in.flight.requests.per.connection=5
    consumer.auto.offset.reset=latest consumer.isolation.level=read_uncommitted consumer.max.poll.interval.ms=10000""".split()


class Assess(InFolder):
    def file(self, name, text):
        (self.folder / name).write_text(text)
        return f"--{name}", name

    def assess(self, status, faults, *words, seeds=2):
        return json.loads(
            self.call(
                status, "assess", "--faults", faults, "--seeds", str(seeds), "--json", *words
            ).stdout
        )

    @pytest.mark.ci
    def test_acks_1_loses_and_the_fix_holds_when_the_user_applies_it(self):
        producer = self.file("producer", "acks=1\n")
        told = self.assess(
            1,
            "short-pause-leader",
            *SAFE,
            *producer,
            "--guarantee",
            "no-loss",
            "--junit",
            "junit.xml",
        )
        lost = told["faults"]["short-pause-leader"]["lost"]
        self.assertGreater(lost["median"], 0)
        self.assertEqual(
            lost["fix"]["changes"], [{"of": "producer", "key": "acks", "value": "all"}]
        )
        self.assertEqual(
            ElementTree.parse(self.folder / "junit.xml").find(".//failure").get("type"), "no-loss"
        )
        self.assertIn(
            f'href="{lost["report"]}"', (self.folder / "assess-report/index.html").read_text()
        )
        self.assertIn("# producer\nacks=all\n", told["recommended"]["properties"])
        self.assertIn(
            "event for event", self.call(1, "run", f"assess-report/{lost['report']}").stdout
        )
        self.file("producer", "acks=all\n")
        self.assess(
            0, "short-pause-leader", *SAFE, *producer, "--guarantee", "no-loss,no-duplicates"
        )

    @pytest.mark.nightly(every=7)
    def test_eligible_leader_replicas_save_the_last_replica_only_in_kafka_4(self):
        for like, topic, loses in (
            ("kafka-4", SAFE, False),
            ("kafka-3", SAFE, True),
            ("kafka-4", (), True),
        ):
            told = self.assess(0, "last-replica", "--like", like, *topic, "--table-only", seeds=6)
            self.assertEqual(told["faults"]["last-replica"]["lost"]["bad"], loses, (like, topic))

    @pytest.mark.nightly(every=7)
    def test_an_outage_can_be_required_and_rows_without_a_comparison_are_marked(self):
        told = self.assess(
            1, "kill-leader,power-leader", "--guarantee", "max-outage=15s", "--table-only"
        )
        rows = told["faults"]["kill-leader"], told["faults"]["power-leader"]
        self.assertEqual(
            [(row["no_writes"]["bad"], row["compared"]) for row in rows],
            [(False, True), (True, False)],
        )
        self.assertFalse(
            self.assess(0, "kill-leader", "--like", "kafka-3")["faults"]["kill-leader"]["compared"]
        )

    @pytest.mark.nightly(every=7)
    def test_each_risky_setting_gives_a_bad_cell_whose_fix_names_it(self):
        for setting, fault, column, others in RISKY_CELLS:
            with self.subTest(setting):
                cell = self.assess(0, fault, *others, "--set", setting, "--table-only")["faults"][
                    fault
                ][column]
                self.assertTrue(cell["bad"], cell)
                told = json.loads(
                    self.call(
                        0,
                        "assess",
                        "--faults",
                        fault,
                        "--seed",
                        str(cell["worst_seed"]),
                        "--json",
                        *others,
                        "--set",
                        setting,
                    ).stdout
                )
                changes = told["faults"][fault][column]["fix"]["changes"]
                self.assertIn(
                    setting.partition("=")[0],
                    [f"{change['of']}.{change['key']}" for change in changes],
                )

    @pytest.mark.nightly(every=7)
    def test_each_other_risky_setting_gives_a_warning_that_names_it(self):
        options = [word for setting in RISKY_WARNINGS for word in ("--set", setting)]
        told = self.assess(
            0, "no-fault", *options, "--set", "enable.idempotence=false", "--table-only", seeds=1
        )
        warned = [warning["what"].replace("=", " ").split()[0] for warning in told["warnings"]]
        self.assertCountEqual(
            warned, [setting.partition("=")[0].partition(".")[2] for setting in RISKY_WARNINGS]
        )

    @pytest.mark.nightly(every=7)
    def test_the_hunt_adds_a_row_only_for_settings_that_lose(self):
        told = self.assess(0, "hunt", *SAFE, "--set", "flush.messages=1", "--table-only", seeds=1)
        self.assertEqual(list(told["faults"]), ["no-fault"])
        told = self.assess(
            1, "hunt", "--set", "acks=1", "--guarantee", "no-loss", "--table-only", seeds=1
        )
        found = next(name for name, row in told["faults"].items() if row["lost"]["bad"])
        self.assess(1, found, "--set", "acks=1", "--guarantee", "no-loss", "--table-only", seeds=1)

    @pytest.mark.nightly(every=7)
    def test_a_pipe_is_read_and_named_below_the_verdict(self):
        words = "assess", "--broker", "-", "--faults", "kill-leader", "--seeds", "1", "--table-only"
        ran = subprocess.run(
            [FAULTLINE, *words],
            cwd=self.folder,
            input="KAFKA_NUM_PARTITIONS=2",
            capture_output=True,
            text=True,
        )
        verdict, _, source, *_ = ran.stdout.splitlines()
        self.assertRegex(verdict, r"worst outage: no writes for 6\d s")
        self.assertIn("stdin (variables): broker: num.partitions=2", source)

    @pytest.mark.ci
    def test_secrets_reach_no_output(self):
        jaas = f'sasl.jaas.config=a.Module required \\\n  password="{SECRET}";\n'
        files = (
            *self.file("broker", f"ssl.key.password={SECRET}\n{SECRET}==\n"),
            *self.file("producer", jaas + "acks=0\n"),
            *self.file("consumer", f"sasl.password={SECRET}\ngroup.instance.id={SECRET}\n"),
        )
        ran = self.call(
            0,
            "assess",
            *files,
            "--faults",
            "kill-leader",
            "--seeds",
            "1",
            "--json",
            "--junit",
            "assess-report/junit.xml",
        )
        self.assertIn("sasl.jaas.config", json.loads(ran.stdout)["not_modelled"]["producer"])
        written = [
            path.read_text(errors="replace") for path in self.folder.glob("assess-report/**/*.*")
        ]
        self.assertGreater(len(written), 5)
        self.assertNotIn(SECRET, ran.stdout + ran.stderr + "".join(written))

    def test_mistakes_name_their_location(self):
        self.assertIn(
            "producer:2: acks", self.call(2, "assess", *self.file("producer", "\nacks=2\n")).stderr
        )
        self.assertIn(
            "--racks", self.call(2, "assess", *self.file("broker", "broker.rack=a\n")).stderr
        )
        self.assertIn("no-loss", self.call(2, "assess", "--guarantee", "no-los").stderr)

    @pytest.mark.nightly(every=7)
    def test_the_settings_of_a_running_cluster(self):
        address = self.call(0, "cluster", "up", "--brokers", "2", "--dir", "cluster").stdout.strip()
        self.addCleanup(self.call, 0, "cluster", "down", "--dir", "cluster")
        self.call(
            0,
            "topic",
            "create",
            "-b",
            address,
            "t",
            "--partitions",
            "4",
            "--replication-factor",
            "2",
            "--config",
            SAFE[1],
        )
        told = self.assess(0, "kill-leader", "-b", address, "--topic", "t", "--table-only")
        self.assertRegex(
            told["simulated"]["topic"], "^4 partitions, replication.factor=2, min.insync.replicas=2"
        )
        self.assertTrue(told["faults"]["kill-leader"]["no_writes"]["bad"])
        health = json.loads(self.call(0, "health", "-b", address, "--json").stdout)
        self.assertIn(
            ("min_isr_of_all", ["t"]),
            [(advice["id"], advice["topics"]) for advice in health["advice"]],
        )
        self.call(1, "health", "-b", address, "--strict")
        self.call(2, "assess", "-b", address, "--topic", "absent")
        self.assertNotIn("absent", self.call(0, "topic", "list", "-b", address).stdout)

    @pytest.mark.nightly(every=7)
    def test_ctrl_c_after_the_table_keeps_the_report(self):
        words = "assess", "--faults", "power-all,kill-consumer", "--seeds", "2"
        with subprocess.Popen(
            [FAULTLINE, *words], cwd=self.folder, stdout=subprocess.PIPE, text=True
        ) as process:
            while (
                not (self.folder / "assess-report/index.html").exists() and process.poll() is None
            ):
                time.sleep(0.01)
            process.send_signal(signal.SIGINT)
            self.assertIn("interrupted: some fixes", process.communicate()[0])
            self.assertEqual(process.returncode, 130)
        self.assertIn("all lose power", (self.folder / "assess-report/index.html").read_text())
