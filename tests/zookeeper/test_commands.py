"""Tests `faultline zookeeper`, `zookeeper import`, `znode` and `cluster up --zookeeper`: their
output and their exit status."""

import json
import pathlib
import re
import shutil
import signal
import subprocess

from bench.versus.clusters import wait_for
from support.program import FAULTLINE
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case

FAILED, USAGE = 1, 2
UNREACHABLE = 6
APACHE_FILES = pathlib.Path(__file__).parent.parent / "testdata" / "zookeeper"
IMPORTED = {"znodes": 16, "sessions": 1, "zxid": "0x16"}


class Commands(Case):
    def run_command(self, *words, status=0, given=b""):
        """Returns stdout, or stderr if the command is to fail."""
        done = subprocess.run(
            [FAULTLINE, *map(str, words)], capture_output=True, input=given, timeout=2 * TIMEOUT
        )
        self.assertEqual(done.returncode, status, done)
        return (done.stderr if status else done.stdout).decode(errors="replace")

    def launch(self, *words):
        process = subprocess.Popen(
            [FAULTLINE, *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        )
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def serve(self, data):
        """Starts a server without a zoo.cfg, for znode()."""
        server = self.launch(
            "zookeeper", "--data", data, "--listen", "127.0.0.1:0", "--set", "disk.reserve.bytes=0"
        )
        self.address = re.fullmatch(
            r"faultline zookeeper 1 ready on (\S+) \(standalone\)\n", server.stdout.readline()
        )[1]
        return server

    def znode(self, *words, chroot="", **options):
        return self.run_command(
            "znode",
            *words,
            "--server",
            self.address + chroot,
            "--timeout",
            TIMEOUT * 1000,
            **options,
        )

    def json_of(self, *words, **options):
        return json.loads(self.znode(*words, "--json", **options))

    def paths(self, *words, **options):
        return [znode["path"] for znode in self.json_of("ls", *words, **options)]


class Server(Commands):
    def test_it_needs_no_configuration_and_keeps_its_znodes(self):
        data = self.directory() / "new"
        server = self.serve(data)
        self.assertEqual(wire.four_letters(self.address, "ruok"), "imok")
        self.znode("create", "/kept", "data")
        self.assertIn(
            "another process uses", self.run_command("zookeeper", "--data", data, status=USAGE)
        )
        self.run_command(
            "zookeeper", "--data", self.directory(), "--listen", self.address, status=USAGE
        )
        server.terminate()
        self.assertEqual(server.wait(TIMEOUT), 0)
        self.serve(data)
        self.assertEqual(self.znode("get", "/kept"), "data")

    def test_a_bad_zoo_cfg_is_explained(self):
        data = self.directory()
        servers = "server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4\nserver.3=127.0.0.1:5:6"

        def complaint(lines):
            (data / "zoo.cfg").write_text(f"dataDir={data}\n{lines}\n")
            return self.run_command("zookeeper", "--config", data / "zoo.cfg", status=USAGE)

        for lines, part in (
            ("tickTime=soon", "tickTime: expected a number"),
            ("clientPort=70000", "from 0 to 65535"),
            ("reconfigEnabled=perhaps", "true or false"),
            ("server.1=nowhere", "server.1"),
            (servers, "myid"),
            ("authProvider.1=SASLAuthenticationProvider", "SASL"),
            ("enforceQuota=true", "quotas"),
            ("secureClientPort=2281", "TLS"),
            ("minSessionTimeout=90000", "above maxSessionTimeout"),
        ):
            self.assertIn(part, complaint(lines))
        (data / "myid").write_text("7\n")
        self.assertIn("no line server.7", complaint(servers))
        self.assertIn(
            "missing.cfg",
            self.run_command("zookeeper", "--config", data / "missing.cfg", status=USAGE),
        )
        self.assertIn("--data", self.run_command("zookeeper", status=USAGE))

    def test_a_zoo_cfg_allows_only_the_four_letter_words_that_it_names(self):
        address = self.start("4lw.commands.whitelist=ruok, mntr", nodes=(1,)).addresses[1]
        self.assertEqual(wire.four_letters(address, "ruok"), "imok")
        self.assertIn("not in the whitelist", wire.four_letters(address, "dump"))


class Znode(Commands):
    def setUp(self):
        self.serve(self.directory())

    def test_create_get_set_list_and_delete(self):
        self.assertIn("--parents", self.znode("create", "/app/config", status=FAILED))
        self.assertEqual(self.znode("create", "/app/config", "one", "--parents"), "/app/config\n")
        self.assertEqual(
            self.json_of("create", "/app/job-", "--sequential")["path"], "/app/job-0000000001"
        )
        self.assertEqual(
            self.znode("set", "/app/config", "-", given=b"\xff\0"), "/app/config has version 1\n"
        )
        self.assertIn(
            "BadVersion", self.znode("set", "/app/config", "late", "--version", 0, status=FAILED)
        )
        read = self.json_of("get", "/app/config")
        self.assertEqual(
            (read["data_hex"], read["version"], read["acl"]), ("ff00", 1, ["world:anyone:cdrwa"])
        )
        self.assertRegex(self.znode("get", "/app/config", "--stat"), r"\ndata_length +2\n")
        self.assertRegex(self.znode("ls", "/app"), r"^PATH +BYTES +VERSION .*\n/app/config +2 +1 ")
        self.assertEqual(self.paths("--recursive", chroot="/app"), ["/config", "/job-0000000001"])
        self.assertIn("--recursive", self.znode("delete", "/app", status=FAILED))
        self.assertEqual(self.json_of("delete", "/app", "--recursive"), {"deleted": 3})
        self.assertEqual(self.paths(), ["/zookeeper"])
        self.assertIn("NoNode", self.znode("get", "/app", status=FAILED))
        self.assertIn("expected a path", self.znode("get", "app", status=USAGE))

    def test_a_private_znode_needs_its_credentials(self):
        self.znode("create", "/private", "mine", "--private", "--auth", "ann:secret")
        self.assertIn("--auth", self.znode("get", "/private", status=FAILED))
        self.assertEqual(self.json_of("ls")[0], {"path": "/private", "error": "NoAuth"})
        self.assertEqual(self.znode("get", "/private", "--auth", "ann:secret"), "mine")

    def test_a_watch_sees_an_ephemeral_come_and_go(self):
        server = "--server", self.address, "--timeout", str(TIMEOUT * 1000)
        watch = self.launch("znode", "watch", "/", "--recursive", "--count", "2", "--json", *server)
        self.assertEqual(watch.stderr.readline(), "watching /\n")
        owner = self.launch("znode", "create", "/alive", "--ephemeral", *server)
        self.assertEqual(owner.stdout.readline(), "/alive\n")
        self.assertIsNotNone(self.json_of("get", "/alive")["ephemeral_owner"])
        owner.send_signal(signal.SIGTERM)
        self.assertEqual((owner.wait(TIMEOUT), watch.wait(TIMEOUT)), (0, 0))
        self.assertEqual(
            [(event["type"], event["path"]) for event in map(json.loads, watch.stdout)],
            [("NodeCreated", "/alive"), ("NodeDeleted", "/alive")],
        )

    def test_a_server_that_is_not_there_is_named(self):
        complaint = self.run_command(
            "znode", "ls", "--server", "127.0.0.1:1", "--timeout", 100, status=UNREACHABLE
        )
        self.assertIn("no session with 127.0.0.1:1", complaint)


class Cluster(Commands):
    def test_an_ensemble_survives_its_leader(self):
        directory = self.directory()

        def cluster(verb, *words, **options):
            return self.run_command("cluster", verb, "--dir", directory, *words, **options)

        def modes():
            return {
                node["node"]: node["mode"]
                for node in json.loads(cluster("status", "--json"))["nodes"]
            }

        self.addCleanup(cluster, "down")
        self.address = cluster("up", "--zookeeper", 3, "--set", "disk.reserve.bytes=0").strip()
        self.assertEqual(len(self.address.split(",")), 3)
        self.znode("create", "/value", "before")
        leader = wait_for(
            "a leader", lambda: [node for node, mode in modes().items() if mode == "leader"]
        )[0]
        cluster("kill", leader)
        self.assertIsNone(modes()[leader])
        self.znode("set", "/value", "after")
        cluster("restart", leader)
        self.address = self.address.split(",")[leader - 1]
        self.assertEqual(self.znode("get", "/value"), "after")
        self.assertIn("reconfig", cluster("remove", leader, status=USAGE))


class Import(Commands):
    """The README of the test data says what Apache ZooKeeper was asked."""

    def setUp(self):
        self.source = self.directory()
        self.files = shutil.copytree(APACHE_FILES / "version-2", self.source / "version-2")

    def run_import(self, data, **options):
        return self.run_command(
            "zookeeper", "import", self.source, "--data", data, "--json", **options
        )

    def damage(self, name):
        content = bytearray((self.files / name).read_bytes())
        content[len(content) // 2] ^= 0xFF
        (self.files / name).write_bytes(content)

    def test_a_server_goes_on_where_apache_zookeeper_stopped(self):
        complaint = self.run_command(
            "zookeeper", "--data", self.source, "--listen", "127.0.0.1:0", status=USAGE
        )
        self.assertIn("zookeeper import", complaint)
        self.assertEqual(json.loads(self.run_import(self.source)), {**IMPORTED, "replayed": 9})
        server = self.serve(self.source)
        app = self.json_of("get", "/app")
        self.assertEqual(
            [
                app[field]
                for field in ("data", "czxid", "mzxid", "pzxid", "version", "cversion", "mtime")
            ],
            ["second", "0x2", "0xf", "0x11", 1, 4, 1798264321467],
        )
        self.assertEqual(self.paths("/app"), ["/app/größe", "/app/null"])
        self.assertIsNone(self.json_of("get", "/app/null")["data"])
        self.assertEqual(
            self.znode("create", "/queue/item-", "--sequential"), "/queue/item-0000000004\n"
        )
        self.znode("get", "/private", status=FAILED)
        self.assertEqual(self.znode("get", "/private", "--auth", "ann:secret"), "for ann")
        server.terminate()
        server.wait(TIMEOUT)
        self.assertIn("import into an empty one", self.run_import(self.source, status=USAGE))

    def test_an_ensemble_begins_with_the_import_of_one_server(self):
        ensemble = self.prepare()
        self.run_import(ensemble.data(2))
        ensemble.start()
        self.await_voters(3)
        ensemble.kill(2)
        session = self.session(1, zxid=0x16)
        self.succeed(session, wire.delete("/box/only"))
        wait_for(
            "the reaper and the expiry",
            lambda: session.data("/box") is None and session.data("/open") is None,
        )
        self.assertEqual(
            [session.data(path) for path in ("/app", "/lasting", "/closed")], [b"second", b"", None]
        )

    def test_the_logs_stand_in_for_a_damaged_snapshot_and_a_damaged_log_is_refused(self):
        self.damage("snapshot.d")
        self.assertEqual(
            json.loads(self.run_import(self.directory())), {**IMPORTED, "replayed": 22}
        )
        self.damage("log.e")
        self.assertIn("log.e", self.run_import(self.directory(), status=FAILED))

    def test_missing_logs_are_refused(self):
        (self.files / "snapshot.d").unlink()
        (self.files / "log.1").unlink()
        self.run_import(self.directory(), status=FAILED)
        (self.files / "log.e").unlink()
        self.assertIn("--logs", self.run_import(self.directory(), status=USAGE))
