"""assess_program.py PROGRAM: `faultline assess` gives Kafka's known answers, proves its remedies, and keeps secrets."""

import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from xml.etree import ElementTree

PROGRAM = os.path.abspath(sys.argv[1])
SECRET = "hunter2"
SAFE = ("--topic", "min.insync.replicas=2")


class Assess(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, status, *words):
        ran = subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(ran.returncode, status, ran.stdout + ran.stderr)
        return ran

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return f"--{name}", name

    def assess(self, status, faults, *words, seeds=2):
        return json.loads(self.call(status, "assess", "--faults", faults, "--seeds", str(seeds), "--json", *words).stdout)

    def test_acks_1_loses_and_the_remedy_holds_when_the_user_applies_it(self):
        producer = self.file("producer", "acks=1\n")
        told = self.assess(1, "short-pause-leader", *SAFE, *producer, "--require", "no-loss", "--junit", "junit.xml")
        lost = told["faults"]["short-pause-leader"]["lost"]
        self.assertGreater(lost["median"], 0)
        self.assertEqual(lost["remedy"]["changes"], [{"of": "producer", "key": "acks", "value": "all"}])
        self.assertEqual(ElementTree.parse(self.folder / "junit.xml").find(".//failure").get("type"), "no-loss")
        self.assertIn(f'href="{lost["page"]}"', (self.folder / "assess-report/index.html").read_text())
        self.assertIn("event for event", self.call(0, "run", f"assess-report/{lost['page']}").stdout)
        self.file("producer", "acks=all\n")
        self.assess(0, "short-pause-leader", *SAFE, *producer, "--require", "no-loss,no-duplicates")

    def test_eligible_leader_replicas_save_the_last_replica_only_in_kafka_4(self):
        for like, topic, loses in ("kafka-4", SAFE, False), ("kafka-3", SAFE, True), ("kafka-4", (), True):
            told = self.assess(0, "last-replica", "--like", like, *topic, "--table-only", seeds=6)
            self.assertEqual(told["faults"]["last-replica"]["lost"]["bad"], loses, (like, topic))

    def test_an_outage_can_be_required_and_rows_without_a_comparison_are_marked(self):
        told = self.assess(1, "kill-leader,power-leader", "--require", "max-outage=15s", "--table-only")
        rows = told["faults"]["kill-leader"], told["faults"]["power-leader"]
        self.assertEqual([(row["no_writes"]["bad"], row["compared"]) for row in rows], [(False, True), (True, False)])
        self.assertFalse(self.assess(0, "kill-leader", "--like", "kafka-3")["faults"]["kill-leader"]["compared"])

    def test_secrets_reach_no_output(self):
        jaas = f'sasl.jaas.config=a.Module required \\\n  password="{SECRET}";\n'
        files = (*self.file("broker", f"ssl.key.password={SECRET}\n{SECRET}==\n"), *self.file("producer", jaas + "acks=0\n"),
                 *self.file("consumer", f"sasl.password={SECRET}\ngroup.instance.id={SECRET}\n"))
        ran = self.call(0, "assess", *files, "--faults", "kill-leader", "--seeds", "1", "--json",
                        "--junit", "assess-report/junit.xml")
        self.assertIn("sasl.jaas.config", json.loads(ran.stdout)["not_modelled"]["producer"])
        written = [path.read_text(errors="replace") for path in self.folder.glob("assess-report/**/*.*")]
        self.assertGreater(len(written), 5)
        self.assertNotIn(SECRET, ran.stdout + ran.stderr + "".join(written))

    def test_mistakes_name_their_place(self):
        self.assertIn("producer:2: acks", self.call(2, "assess", *self.file("producer", "\nacks=2\n")).stderr)
        self.assertIn("--racks", self.call(2, "assess", *self.file("broker", "broker.rack=a\n")).stderr)
        self.assertIn("no-loss", self.call(2, "assess", "--require", "no-los").stderr)

    def test_the_settings_of_a_running_cluster(self):
        address = self.call(0, "cluster", "up", "--brokers", "2", "--dir", "cluster").stdout.strip()
        self.addCleanup(self.call, 0, "cluster", "down", "--dir", "cluster")
        self.call(0, "topic", "create", "-b", address, "t", "--partitions", "4", "--replication-factor", "2", "--config", SAFE[1])
        told = self.assess(0, "kill-leader", "-b", address, "--topic-name", "t", "--table-only")
        self.assertRegex(told["simulated"]["topic"], "^4 partitions, replication.factor=2, min.insync.replicas=2")
        self.assertTrue(told["faults"]["kill-leader"]["no_writes"]["bad"])
        self.call(1, "assess", "-b", address, "--topic-name", "absent")
        self.assertNotIn("absent", self.call(0, "topic", "list", "-b", address).stdout)

    def test_ctrl_c_after_the_table_keeps_the_page(self):
        words = "assess", "--faults", "power-all,kill-consumer", "--seeds", "2"
        with subprocess.Popen([PROGRAM, *words], cwd=self.folder, stdout=subprocess.PIPE, text=True) as process:
            while not (self.folder / "assess-report/index.html").exists() and process.poll() is None:
                time.sleep(0.01)
            process.send_signal(signal.SIGINT)
            self.assertIn("Interrupted", process.communicate()[0])
        self.assertIn("all lose power", (self.folder / "assess-report/index.html").read_text())


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
