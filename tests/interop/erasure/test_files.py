"""A server keeps an operator's copies and other files."""

import os
import shutil

from broker import wait_until
from erasure.servers import WithServer, faultline, files_below, holders


class Copies(WithServer):
    def test_a_copy_under_another_name_is_kept_and_not_used(self):
        self.make_orders()
        names = ("orders-0-20270101", "saved-orders-0", "deleted~orders-0")
        for name in names:
            shutil.copytree(self.data / "orders-0", self.data / name)
        self.start()
        self.ask("produce", "orders", stdin="later\n")
        self.assertEqual([path.parent.name for path in holders(self.data, "later")], ["orders-0"])
        self.ask("topic", "delete", "orders")
        wait_until(lambda: not holders(self.data, "later"), "the deletion")
        self.assertEqual(len(holders(self.data, "precious-orders")), len(names))
        self.assertIn("disk.erased path=orders-0 cause=topic_deleted", self.log)

    def test_without_an_inventory_a_name_does_not_decide(self):
        self.make_orders()
        (self.data / "log-inventory").unlink(missing_ok=True)
        shutil.copytree(self.data / "orders-0", self.data / "saved-orders-0")
        self.assertRegex(faultline(*self.command()).stderr, "orders-0 and saved-orders-0")
        shutil.rmtree(self.data / "orders-0")
        self.start()
        wait_until(lambda: "saved-orders-0" in self.strays(), "the copy to be set aside")

    def test_a_copy_of_a_deleted_topic_is_kept(self):
        self.make_orders()
        shutil.copytree(self.data / "orders-0", self.root / "copy")
        self.start()
        self.ask("topic", "delete", "orders")
        self.stop()
        shutil.copytree(self.root / "copy", self.data / "orders-0")
        self.start()
        self.assertTrue(holders(self.data, "precious-orders"))

    def test_a_new_topic_sets_aside_what_has_its_name(self):
        self.start()
        (self.data / "orders-0").mkdir()
        (self.data / "orders-0" / "notes").write_text("my notes")
        self.fill("orders")
        self.assertTrue(holders(self.data, "my notes"))

    def two_copies(self):
        self.directories = [self.data, self.root / "second"]
        self.make_orders()
        home, other = sorted(self.directories, key=lambda one: not (one / "orders-0").exists())
        shutil.copytree(home / "orders-0", other / "orders-0")
        return home / "orders-0"

    def test_the_intact_one_of_two_copies_is_kept_and_can_take_over(self):
        damaged = self.two_copies()
        next(damaged.glob("*.log")).unlink()
        self.start()
        self.stop()
        self.assertTrue(holders(self.root, "precious-orders"))
        self.assertNotIn("corrupt", self.log)
        shutil.rmtree(damaged)
        self.start()
        self.assertEqual(self.read("orders"), "precious-orders\n")

    def test_commands_that_list_change_nothing(self):
        segment = next(self.two_copies().glob("*.log"))
        segment.write_bytes(segment.read_bytes().replace(b"precious", b"XXXXXXXX"))
        for name in ("meta.copy", "reserve"):
            (self.data / name).unlink(missing_ok=True)
        (self.data / "quorum" / "vote.tmp").write_text("a draft")
        before = files_below(*self.directories)
        listed = faultline("salvage", *self.command()[1:3]).stdout
        self.assertRegex(listed, "(?s)Nothing was changed.*Several folders have this log's name")
        self.assertIn("Nothing was changed", faultline("recover", "--data", self.data).stdout)
        self.assertEqual(files_below(*self.directories), before)

    def test_a_folder_that_has_lost_its_log_keeps_its_other_files(self):
        self.make_orders()
        for path in [*self.data.glob("orders-0/*.log"), self.data / "orders-0/log-checkpoint"]:
            path.unlink()
        (self.data / "orders-0/saved").mkdir()
        (self.data / "orders-0/saved/notes").write_text("my notes")
        self.start()
        self.assertTrue(holders(self.data, "my notes"))


class ForeignFiles(WithServer):
    def test_a_name_like_one_of_the_brokers_does_not_condemn_a_file(self):
        self.make_orders()
        segment = next(self.data.glob("orders-0/*.log"))
        names = [
            "orders-0/a.tmp",
            "orders-0/a.deleted",
            f"{segment}.deleted",
            "quorum/a.tmp",
            "reserve",
        ]
        for name in names:
            (self.data / name).write_text("my notes")
        self.start()
        self.assertEqual(len(holders(self.data, "my notes")), len(names))

    def test_a_file_with_the_next_segments_name_is_no_torn_write(self):
        self.make_orders()
        (self.root / "notes").write_text("my notes")
        (self.data / f"orders-0/{1:020}.log").symlink_to(self.root / "notes")
        self.start()
        self.ask("produce", "orders", stdin="later\n")
        self.assertEqual(self.read("orders"), "precious-orders\nlater\n")
        self.assertEqual((self.root / "notes").read_text(), "my notes")

    def test_a_stray_segment_outlives_its_log(self):
        self.make_orders()
        segment = next(self.data.glob("orders-0/*.log"))
        shutil.copy(segment, segment.with_name(f"stray~{segment.name}~1"))
        self.start()
        self.ask("topic", "delete", "orders")
        wait_until(lambda: list(self.data.glob("stray~deleted*")), "the removal")
        (stray,) = self.strays().values()
        printed = faultline("stray", "print", "--data", self.data, stray["path"])
        self.assertEqual(printed.stdout, "precious-orders\n")

    def test_a_fifo_does_not_hang_the_start(self):
        self.make_orders()
        (self.data / "quorum/vote").unlink()
        os.mkfifo(self.data / "quorum/vote")
        self.assertIn("'quorum/vote' is not a file", self.refusal())

    def test_a_new_local_cluster_overwrites_no_key(self):
        (self.root / "cluster.key").write_text("my key")
        self.addCleanup(faultline, "cluster", "down", "--dir", self.root)
        self.assertIn("cluster.key", faultline("cluster", "up", "--dir", self.root).stderr)
        self.assertEqual((self.root / "cluster.key").read_text(), "my key")

    def test_a_deletion_keeps_foreign_files_and_follows_no_link(self):
        self.start()
        self.fill("orders")
        archive = self.root / "archive"
        archive.mkdir()
        (archive / "report").write_text("unrelated")
        (self.data / "orders-0/archive").symlink_to(archive)
        (self.data / "orders-0/notes").write_text("my notes")
        self.ask("topic", "delete", "orders")
        wait_until(lambda: not list(self.data.glob("deleted~*")), "the removal")
        self.assertFalse(holders(self.data, "precious-orders"))
        self.assertTrue(holders(self.data, "my notes"))

        (self.data / "stray~link~1").symlink_to(archive)
        (next(self.data.glob("stray~deleted*")) / "archive").symlink_to(archive)
        self.assertEqual(faultline("stray", "remove", "--data", self.data, "--all").returncode, 0)
        self.assertEqual(self.strays(), {})
        self.assertTrue((archive / "report").exists())

    def test_a_log_behind_a_link_is_served_and_only_the_link_is_removed(self):
        self.make_orders()
        (self.data / "orders-0").rename(self.root / "elsewhere")
        (self.data / "orders-0").symlink_to(self.root / "elsewhere")
        self.start()
        self.assertEqual(self.read("orders"), "precious-orders\n")
        self.ask("topic", "delete", "orders")
        wait_until(lambda: "node.link_removed" in self.log, "the warning")
        self.assertTrue(holders(self.root / "elsewhere", "precious-orders"))


class ZooKeeper(WithServer):
    kind = "zookeeper"

    def create(self, path, value):
        done = faultline("znode", "create", path, value, "--server", self.address)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_log_that_was_restored_alone_is_not_formatted(self):
        self.start()
        self.create("/config", "precious")
        self.stop()
        self.data.rename(self.root / "old")
        (self.data / "quorum").mkdir(parents=True)
        (self.root / "old/quorum/log").rename(self.data / "quorum/log")
        for kind in ("zookeeper", "broker"):
            self.assertIn("quorum/log", self.refusal(kind))

    def test_a_backup_of_hard_links_outlives_the_snapshot(self):
        def snapshots():
            return sorted(self.data.glob("quorum/snapshot-*"))

        self.start("snapshotAfterBytes=100000")
        value = "v" * 100_000
        count = 0
        while not snapshots() or snapshots()[-1].stat().st_size < 3 << 20:
            self.create(f"/n{count}", value)
            count += 1
        original = snapshots()[-1]
        os.link(original, self.root / "backup")
        content = (self.root / "backup").read_bytes()
        while original.exists():
            self.create(f"/n{count}", value)
            count += 1
        self.create("/last", value)
        self.stop()
        self.assertEqual(len((self.root / "backup").read_bytes()), len(content))
