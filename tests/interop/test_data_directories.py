"""Tests a broker with several data directories, on real files: it spreads its replicas, survives
the loss of a directory while it runs and across a restart, and never takes a lost replica for an
empty one."""

import functools
import pathlib
import shutil
import tempfile
import unittest

from cluster import Cluster
from wire import Client, batch

from broker import Broker, wait_until
from support import program
from support.program import ANY_STATUS

OK, STORAGE_ERROR, LOG_DIR_NOT_FOUND, POLICY_VIOLATION = 0, 56, 57, 44
RECORD = b"acknowledged"


faultline = functools.partial(program.faultline, status=ANY_STATUS, timeout=60)


def directories_of(client):
    """The error code and the topics of each directory, by its name."""
    results = client.call(35, 4, "[s<i>]", [None], "ih[hs[s[iqqb]]qq]", True)[2]
    return {
        pathlib.Path(path).name: (error, {name for name, _ in topics})
        for error, path, topics, _, _ in results
    }


class WithDirectories(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp(prefix="faultline-directories-"))
        self.addCleanup(shutil.rmtree, self.root, ignore_errors=True)

    def paths(self, names):
        return ",".join(str(self.root / name) for name in names)

    def start(self, names, *settings):
        self.broker = Broker(*settings)
        self.addCleanup(self.broker.__exit__)
        shutil.rmtree(self.broker.data)
        self.broker.data = self.paths(names)
        self.broker.start()
        self.client = Client(self.broker.address)

    def restart(self, meanwhile=lambda: None):
        self.broker.kill()
        meanwhile()
        self.broker.start()

    def write(self, topic, client=None):
        wait_until(
            lambda: (client or self.client).produce(topic, batch(RECORD)) == OK,
            f"a write to {topic}",
        )

    def has_record(self, topic):
        wait_until(lambda: RECORD in (self.client.fetch(topic) or b""), f"the record of {topic}")

    def unmount(self, name):
        (self.root / name).rename(self.root / "unmounted")
        (self.root / name).mkdir()

    def mount(self, name):
        (self.root / name).rmdir()
        (self.root / "unmounted").rename(self.root / name)

    def wait_offline(self, name):
        wait_until(
            lambda: directories_of(self.client)[name] == (STORAGE_ERROR, set()),
            f"{name} to go offline",
        )


class SingleBroker(WithDirectories):
    def start_with_topics(self, names, topics, *settings):
        self.start(names, *settings)
        for topic in topics:
            self.assertEqual(self.client.create(topic), OK)
            self.write(topic)

    def test_replicas_are_spread_and_a_move_between_directories_is_refused(self):
        self.start_with_topics("abc", "uvwxyz", f"metadata.log.dir={self.root / 'metadata'}")
        expected = {"a": (OK, {"u", "x"}), "b": (OK, {"v", "y"}), "c": (OK, {"w", "z"})}
        self.assertEqual(directories_of(self.client), expected)
        for name, code in (("a", OK), ("b", POLICY_VIOLATION), ("metadata", LOG_DIR_NOT_FOUND)):
            results = self.client.call(
                34, 1, "[s[s<i>]]", [[[self.paths([name]), [["u", [0]]]]]], "i[s[ih]]"
            )[1]
            self.assertEqual(results[0][1][0][1], code)
        # by hand it can be done
        self.restart(lambda: (self.root / "a/u-0").rename(self.root / "b/u-0"))
        self.assertEqual(
            directories_of(self.client), {**expected, "a": (OK, {"x"}), "b": (OK, {"u", "v", "y"})}
        )
        self.has_record("u")
        self.broker.data = self.paths("cba")
        # one that has a note, and another order
        self.restart(lambda: (self.root / "c/w-0").rename(self.root / "a/w-0"))
        for topic in "uvwxyz":
            self.has_record(topic)

    def test_the_only_replica_waits_for_its_directory_while_the_rest_is_served(self):
        self.start_with_topics("ab", ["kept", "waits"])
        self.unmount("b")
        for _ in ("while it runs", "after a restart"):
            self.wait_offline("b")
            self.write("kept")
            self.assertEqual(self.client.partition("waits")["leader"], -1)
            self.assertNotEqual(self.client.produce("waits", batch()), OK)
            self.restart()
        self.assertEqual(list((self.root / "b").iterdir()), [])
        self.assertEqual(self.client.create("new"), OK)
        self.write("new")
        self.restart(lambda: self.mount("b"))
        self.has_record("waits")

    def test_the_only_replica_does_not_begin_anew_on_a_new_disk_until_an_operator_gives_it_up(self):
        self.start_with_topics("ab", ["kept", "lost"])
        cluster = self.client.metadata([])[2]

        def replace():
            shutil.rmtree(self.root / "b")
            formatted = faultline(
                "format", "--data", self.paths("ab"), "--node-id", 1, "--cluster-id", cluster
            )
            self.assertEqual(formatted.returncode, 0, formatted.stderr)

        def give_up():
            listed = faultline("salvage", "--data", self.paths("ab"))
            self.assertEqual(listed.returncode, 1, listed.stderr)
            self.assertEqual(
                faultline(*listed.stdout.splitlines()[-1].replace("'", "").split()[1:]).returncode,
                0,
            )

        self.restart(replace)
        self.write("kept")
        self.assertEqual(directories_of(self.client)["b"], (OK, set()))
        self.assertEqual(self.client.partition("lost")["leader"], -1)
        self.restart(give_up)
        self.write("lost")

    def test_a_directory_that_is_left_out_of_log_dirs_is_not_called_damaged(self):
        self.start_with_topics("ab", ["kept", "waits"])
        self.broker.data = self.paths("a")
        self.restart()
        waiting = next(line for line in self.broker.process.stderr if "log_waits" in line)
        self.assertIn("left out of log.dirs", waiting)
        self.assertNotRegex(waiting, "damaged|salvage")

    def test_the_whole_copy_stays_although_an_old_one_was_taken_in_its_absence(self):
        self.start_with_topics("abc", "uv")
        self.restart(lambda: shutil.copytree(self.root / "b/v-0", self.root / "old"))
        self.write("v")
        self.broker.data = self.paths("ac")
        self.restart(lambda: (self.root / "old").rename(self.root / "c/v-0"))
        self.assertEqual(self.client.partition("v")["leader"], -1)
        self.broker.data = self.paths("abc")
        self.restart()
        self.restart(lambda: shutil.rmtree(self.root / "c/v-0"))
        wait_until(lambda: (self.client.fetch("v") or b"").count(RECORD) == 2, "both records")

    def test_format_does_not_begin_a_new_cluster_beside_old_logs(self):
        command = [
            "format",
            "--data",
            self.paths("ab"),
            "--node-id",
            1,
            "--cluster-id",
            "demo",
            "--standalone",
        ]
        self.assertEqual(faultline(*command).returncode, 0)
        self.unmount("a")
        done = faultline(*command)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("mount or restore the first", done.stderr)
        self.assertEqual(list((self.root / "a").iterdir()), [])

    def test_directories_in_another_order_or_without_the_first_are_refused(self):
        self.start_with_topics("ab", ["u", "v"])
        self.broker.kill()
        for names, fix in (
            ("ba", "name it first"),
            ("b", "has only logs"),
            ("cb", "mount or restore the first"),
        ):
            done = faultline(
                "broker",
                "--data",
                self.root / names[0],
                *(["--data", self.root / names[1]] if names[1:] else []),
            )
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(fix, done.stderr)
        self.assertTrue((self.root / "b/v-0").exists())

    def test_the_broker_ends_with_the_last_directory_for_logs(self):
        self.start_with_topics("a", ["u"], f"metadata.log.dir={self.root / 'metadata'}")
        shutil.rmtree(self.root / "a")
        wait_until(lambda: not self.broker.alive(), "the broker to end")
        self.assertEqual(self.broker.process.returncode, 5)


class InCluster(WithDirectories):
    def setUp(self):
        """Node 3 has the directories a and b, and leads the topics of those names."""
        super().setUp()
        self.cluster = self.enterContext(Cluster(2))
        node = pathlib.Path(self.cluster.directory) / "node-2"
        lines = [
            line
            for line in (node / "server.properties").read_text().splitlines()
            if "=" in line and line[0] != "#"
        ]
        self.format = [
            "format",
            "--data",
            self.paths("ab"),
            "--node-id",
            3,
            "--key",
            node / "data/cluster.key",
            "--cluster-id",
            dict(line.split("=", 1) for line in lines)["cluster.id"],
        ]
        self.assertEqual(faultline(*self.format).returncode, 0)
        self.start("ab", *lines, "node.id=3", "metrics.listener=")
        self.first = Client(self.client.brokers()[1])
        for topic in "ab":
            self.assertEqual(self.client.create(topic, replicas=[3, 2]), OK)
            self.write(topic)
        self.assertEqual(directories_of(self.client), {"a": (OK, {"a"}), "b": (OK, {"b"})})

    def wait_in_sync(self, topic, nodes):
        wait_until(
            lambda: set(self.first.partition(topic)["isr"]) == nodes,
            f"{nodes} to be in sync with {topic}",
        )

    def replace_disk(self):
        shutil.rmtree(self.root / "b", ignore_errors=True)
        self.assertEqual(faultline(*self.format).returncode, 0)

    def test_another_replica_leads_and_a_new_disk_gets_all_records(self):
        self.unmount("b")
        self.assertNotEqual(self.client.produce("b", batch()), OK)
        self.wait_in_sync("b", {2})
        self.write("b", Client(self.client.brokers()[2]))
        self.wait_in_sync("a", {2, 3})
        self.restart(self.replace_disk)
        self.wait_in_sync("b", {2, 3})
        self.cluster.run("kill", "2")
        wait_until(
            lambda: (self.client.fetch("b") or b"").count(RECORD) == 2,
            "node 3 to serve both records",
        )

    def test_the_old_copy_on_a_disk_that_comes_back_is_removed(self):
        self.broker.data = self.paths("a")
        self.restart()
        wait_until(lambda: directories_of(self.client) == {"a": (OK, {"a", "b"})}, "a new copy")
        self.wait_in_sync("b", {2, 3})
        self.broker.data = self.paths("ab")
        self.restart()
        self.assertEqual(directories_of(self.client), {"a": (OK, {"a", "b"}), "b": (OK, set())})
        self.assertFalse((self.root / "b/b-0").exists())

    def test_the_last_replica_in_sync_does_not_lead_from_a_new_disk(self):
        self.cluster.run("kill", "2")
        self.wait_in_sync("b", {3})
        extents = self.root / "a/durable-extents"

        def lose_disk_and_extent():
            """An entry of the extents is withdrawn while its log is cut, so the note of the
            placement alone has to tell."""
            self.replace_disk()
            extents.write_bytes(bytes(len(extents.read_bytes())))

        self.restart(lose_disk_and_extent)
        self.write("a")
        self.assertEqual(self.first.partition("b")["leader"], -1)
        self.cluster.run("restart", "2")
        self.wait_in_sync("b", {2, 3})
        self.cluster.run("kill", "2")
        self.has_record("b")
