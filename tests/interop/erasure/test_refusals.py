"""A server names the real problem of a directory that it cannot use, and leaves it as it was."""

import os
import shutil

from erasure.servers import AS_USER, WithServer, contents_below, faultline


class RealProblems(WithServer):
    def test_a_missing_quorum_is_named(self):
        for kind in ("broker", "zookeeper"):
            shutil.rmtree(self.data, ignore_errors=True)
            self.start(kind=kind)
            self.stop()
            shutil.rmtree(self.data / "quorum")
            self.assertIn("incomplete", self.refusal(kind))

    def test_a_directory_of_another_program_is_named(self):
        kafka = "version=1\nnode.id=1\ncluster.id=AAECAwQFBgcICQoLDA0ODw\n"
        for owner, name, content in (
            ("Apache Kafka", "meta.properties", kafka),
            ("Apache Kafka", "meta.properties", "version=0\nbroker.id=7\n"),
            ("Apache Kafka", "recovery-point-offset-checkpoint", "0\n0\n"),
            ("Apache ZooKeeper", "version-2/log.1", "ZKLG"),
        ):
            shutil.rmtree(self.data, ignore_errors=True)
            (self.data / name).parent.mkdir(parents=True)
            (self.data / name).write_text(content)
            for kind in ("broker", "zookeeper"):
                self.assertIn(owner, self.refusal(kind))

    def test_no_key_is_installed_in_a_directory_of_apache_kafka(self):
        self.data.mkdir()
        (self.data / "meta.properties").write_text("version=0\nbroker.id=7\n")
        faultline("key", "create", self.root / "key")
        refused = faultline("key", "install", self.root / "key", "--data", self.data)
        self.assertIn("Apache Kafka", refused.stderr)
        self.assertEqual(os.listdir(self.data), ["meta.properties"])

    def test_a_directory_of_our_other_server_is_named(self):
        for owner, other, name in (
            ("broker", "zookeeper", "a Faultline broker"),
            ("zookeeper", "broker", "a Faultline ZooKeeper server"),
        ):
            shutil.rmtree(self.data, ignore_errors=True)
            self.start(kind=owner)
            self.stop()
            self.assertIn(name, self.refusal(other))

    def test_a_read_only_disk_is_named(self):
        script = f'mount --bind -o ro {self.data} {self.data} && exec "$@"'
        read_only = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, "sh"]
        for kind in ("broker", "zookeeper"):
            shutil.rmtree(self.data, ignore_errors=True)
            self.start(kind=kind)
            self.stop()
            if faultline("--version", before=read_only).returncode != 0:
                self.skipTest("this user cannot mount in a namespace")
            self.assertIn("is on a read-only disk", self.refusal(kind, before=read_only))

    def test_a_missing_permission_is_named(self):
        self.make_orders()
        for name in ("quorum/log", "quorum/vote", "meta.properties", "orders-0", "durable-extents"):
            mode = (self.data / name).stat().st_mode
            before = contents_below(self.data)
            (self.data / name).chmod(0)
            message = faultline(*self.command(), before=AS_USER).stderr
            (self.data / name).chmod(mode)
            self.assertRegex(message, f"{name}': Permission denied.*chown")
            self.assertNotRegex(message, "corrupt|damaged|io_error")
            self.assertEqual(contents_below(self.data), before)

        next(self.data.glob("orders-0/*.log")).chmod(0o444)
        self.start(before=AS_USER)
        self.assertIn("Permission denied", self.log)
        self.assertNotRegex(self.log, "corrupt|damaged")
