"""The guide's procedures after a restore (docs/guides/servers/recover.md), and the evidence for a
deletion."""

import os
import pathlib
import re
import shutil
import socket
import subprocess
import urllib.request

import pytest
from cluster import Cluster
from confluent_kafka.admin import AdminClient, NewTopic
from erasure.servers import WithServer, faultline, holders

from broker import wait_until

pytestmark = pytest.mark.ci


class Restore(WithServer):
    def restore_older_metadata(self, *settings):
        self.start()
        self.fill("old")
        self.ask("group", "reset-offsets", "billing", "-t", "old", "--to-latest", "--execute")
        self.stop()
        shutil.copytree(self.data / "quorum", self.root / "old-backup")
        self.start()
        self.fill("newer")
        self.ask("group", "reset-offsets", "billing", "-t", "newer", "--to-latest", "--execute")
        self.stop()
        shutil.copytree(self.data / "quorum", self.root / "new-backup")
        self.put_back("old-backup")
        self.start(*settings)

    def test_a_topic_that_is_newer_than_the_backup_is_kept_and_shown(self):
        with socket.create_server(("127.0.0.1", 0)) as free:
            metrics = f"127.0.0.1:{free.getsockname()[1]}"
        self.restore_older_metadata(f"metrics.listener={metrics}")
        self.assertTrue(holders(self.data, "precious-newer"))
        self.assertEqual(self.read("old"), "precious-old\n")
        self.assertRegex(
            self.log, r"disk.stray path=\S+/stray~newer-0~1 bytes=\d+ .*faultline stray"
        )
        self.assertIn("stray~newer-0~1", self.ask("health"))

        def count():
            page = urllib.request.urlopen(f"http://{metrics}/metrics", timeout=10).read().decode()
            return re.search(r"^faultline_stray_logs\S* (\d+)", page, re.M)[1]

        self.assertEqual(count(), "1")
        path = self.strays()["newer-0"]["path"]
        printed = faultline("stray", "print", "--data", self.data, path, "-f", r"%t %o %v\n")
        self.assertEqual(printed.stdout, "newer 0 precious-newer\n")
        self.assertEqual(faultline("stray", "list", "--data", self.root).returncode, 2)
        self.assertEqual(faultline("stray", "remove", "--data", self.data, "old-0").returncode, 2)
        self.assertEqual(faultline("stray", "remove", "--data", self.data, path).returncode, 0)
        self.assertFalse(holders(self.data, "precious-newer"))
        wait_until(lambda: count() == "0", "the metric to fall")
        self.assertNotIn("stray", self.ask("health"))
        self.assertEqual(self.read("old"), "precious-old\n")

    def test_the_right_backup_brings_back_records_and_offsets(self):
        self.restore_older_metadata()
        self.assertNotIn("newer", self.ask("group", "describe", "billing"))
        self.stop()
        self.put_back("new-backup")
        self.start()
        self.assertEqual(self.read("newer"), "precious-newer\n")
        self.assertIn("newer", self.ask("group", "describe", "billing"))
        self.assertEqual(self.strays(), {})

    def test_the_files_of_a_stray_can_be_copied_into_a_new_topic(self):
        self.restore_older_metadata()
        self.ask("topic", "create", "newer")
        self.stop()
        copy = "find stray~newer-0~1 -type f ! -name 'partition.metadata*' -exec cp -t newer-0 {} +"
        subprocess.run(copy, shell=True, cwd=self.data, check=True)
        self.start()
        self.ask("produce", "newer", stdin="later\n")
        self.assertEqual(self.read("newer"), "precious-newer\nlater\n")

    def test_the_right_backup_brings_back_a_topic_whose_name_was_taken_meanwhile(self):
        self.restore_older_metadata()
        self.ask("topic", "create", "newer")
        self.ask("produce", "newer", stdin="meanwhile\n")
        self.stop()
        self.put_back("new-backup")
        self.start()
        self.assertEqual(self.read("newer"), "precious-newer\n")
        self.assertTrue(holders(self.data, "meanwhile"))

    def test_a_topic_goes_on_although_its_epochs_and_producers_are_newer_than_the_backup(self):
        self.make_orders()
        shutil.copytree(self.data / "quorum", self.root / "backup")
        written = ["precious-orders"]
        for start in range(6):
            if start == 4:
                self.put_back("backup")
            self.start()
            written.append(f"start{start}")
            self.ask("produce", "orders", stdin=written[-1] + "\n")
            self.assertEqual(self.read("orders").split(), written)
            self.stop()
            self.assertNotIn("corrupt", self.log)

    def test_a_cluster_gets_its_replicas_back_with_the_right_backup(self):
        def restore(name):
            for quorum in (self.root / name).rglob("quorum"):
                live = cluster.directory / quorum.relative_to(self.root / name)
                shutil.rmtree(live)
                shutil.copytree(quorum, live)
            cluster.run("up")

        with Cluster(3) as cluster:
            self.address = cluster.address
            cluster.run("down")
            shutil.copytree(cluster.directory, self.root / "old")
            cluster.run("up")
            for topic in "abcdef":
                self.fill(topic)
            cluster.run("down")
            shutil.copytree(cluster.directory, self.root / "new")
            restore("old")
            cluster.run("down")
            restore("new")
            for topic in "abcdef":
                self.assertEqual(self.read(topic), f"precious-{topic}\n")

    def test_a_stray_survives_restarts_and_a_new_topic_of_its_name(self):
        self.restore_older_metadata()
        self.ask("topic", "create", "newer")
        self.ask("topic", "delete", "newer")
        self.stop()
        self.start()
        self.assertTrue(holders(self.data, "precious-newer"))
        self.assertIn("stray~newer-0~1", self.log)

    def test_a_cluster_that_is_restored_over_its_old_files_keeps_the_newer_topic(self):
        with Cluster(3) as cluster:
            self.address = cluster.address
            self.fill("old")
            cluster.run("down")
            backup = shutil.copytree(cluster.directory, self.root / "backup")
            cluster.run("up")
            self.fill("newer")
            cluster.run("down")
            for quorum in backup.rglob("quorum"):
                live = cluster.directory / quorum.relative_to(backup)
                shutil.rmtree(live)
                shutil.copytree(quorum.parent, live.parent, dirs_exist_ok=True)
            cluster.run("up")
            self.assertEqual(self.read("old"), "precious-old\n")
            self.assertTrue(holders(cluster.directory, "precious-newer"))
            wait_until(
                lambda: "stray~newer" in faultline("health", "-b", self.address).stdout, "health"
            )

    def test_logs_without_their_metadata_do_not_become_a_new_cluster(self):
        self.make_orders()
        shutil.rmtree(self.data / "quorum")
        for name in ("meta.properties", "meta.copy"):
            (self.data / name).unlink()
        self.assertIn("has the log orders-0", self.refusal())


class Deletions(WithServer):
    def test_a_broker_that_was_down_frees_the_space_of_200_topics(self):
        with Cluster(3, "metadata.log.max.record.bytes.between.snapshots=2048") as cluster:
            self.address = cluster.address
            topics = [f"topic{number}" for number in range(200)]
            admin = AdminClient({"bootstrap.servers": self.address, "log_level": 0})
            for created in admin.create_topics([NewTopic(name, 1, 3) for name in topics]).values():
                created.result()
            self.ask("produce", topics[0], stdin="precious\n")
            wait_until(lambda: len(holders(cluster.directory, "precious")) == 3, "three replicas")
            cluster.run("kill", "3")
            for name in topics:
                self.ask("topic", "delete", name)
            cluster.run("restart", "3")

            def folders():
                names = (name for _, names, _ in os.walk(cluster.directory) for name in names)
                return [name for name in names if re.match("topic|deleted|stray", name)]

            wait_until(lambda: not folders(), "the removal of all logs")

    def test_the_inventory_of_another_broker_is_no_evidence(self):
        with Cluster(3) as cluster:
            self.address = cluster.address
            self.ask("topic", "create", "orders", "--replication-factor", "1")
            self.ask("produce", "orders", stdin="precious\n")
            cluster.run("down")
            (log,) = pathlib.Path(cluster.directory).rglob("orders-0")
            for quorum in pathlib.Path(cluster.directory).rglob("quorum"):
                if not (quorum.parent / "orders-0").exists():
                    shutil.copy(log.parent / "log-inventory", quorum.parent)
                    shutil.copytree(log, quorum.parent / "orders-0")
            cluster.run("up")
            self.assertEqual(
                len(list(pathlib.Path(cluster.directory).rglob("stray~orders-0~1"))), 2
            )
