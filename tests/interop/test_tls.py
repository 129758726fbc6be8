"""Tests TLS on real sockets: other people's clients, key stores from other people's tools, reloads,
and a cluster that moves to TLS."""

import contextlib
import json
import os
import pathlib
import resource
import socket
import ssl
import subprocess
import tempfile
import threading
import unittest
import unittest.mock

import confluent_kafka
import kafka
import pytest
from certificates import LOOPBACK, Identity, openssl
from cluster import Cluster

from broker import Broker, kcat, wait_until
from support.program import faultline

pytestmark = pytest.mark.ci


NODES = (1, 2, 3)
TIMEOUT = 60  # seconds; only a test that fails waits this long
API_VERSIONS = bytes.fromhex("0000000a0012000000000001ffff")


def as_options(settings):
    return [word for key, value in settings.items() for word in ("-X", f"{key}={value}")]


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(prefix="faultline-tls-"))
        )
        self.authority = Identity(self.folder, "authority")
        self.server = self.authority.issue("server", hosts=LOOPBACK)
        self.alice = self.authority.issue("alice")
        self.stores = (
            f"ssl.keystore.location={self.server.store}",
            f"ssl.truststore.location={self.authority.certificate}",
        )
        self.librdkafka = {
            "security.protocol": "ssl",
            "ssl.ca.location": str(self.authority.certificate),
            "ssl.key.location": str(self.alice.key),
            "ssl.certificate.location": str(self.alice.certificate),
            "ssl.endpoint.identification.algorithm": "none",
        }

    def client_file(self, settings):
        path = self.folder / "client.properties"
        path.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        return path

    def context(self, identity=None):
        context = ssl.create_default_context(cafile=self.authority.certificate)
        if identity:
            context.load_cert_chain(identity.store)
        return context


class OneBroker(Case):
    def start(self, *settings):
        self.broker = self.enterContext(
            Broker("listener.security.protocol.map=PLAINTEXT:SSL", *self.stores, *settings)
        )
        return self.broker

    def connect(self, context=None):
        """A connection on which the broker has responded to a request."""
        plain = socket.create_connection(("127.0.0.1", self.broker.port), TIMEOUT)
        # or the request waits 40 ms after the handshake
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        secure = self.enterContext(
            (context or self.context()).wrap_socket(plain, server_hostname="localhost")
        )
        secure.sendall(API_VERSIONS)
        if not secure.recv(4096):
            raise ConnectionError("the broker has closed the connection")
        return secure

    def serial(self):
        return self.connect().getpeercert()["serialNumber"]

    def test_each_client_writes_and_reads_with_mutual_tls(self):
        broker = self.start(
            "ssl.client.auth=required",
            f"ssl.keystore.location={self.server.pkcs12('secret')}",
            "ssl.keystore.password=secret",
        )
        values = [os.urandom(400_000).hex().encode() for _ in range(4)]
        kcat(broker, *as_options(self.librdkafka), "-P", "-t", "t", stdin=values[0] + b"\n")
        producer = confluent_kafka.Producer(
            {"bootstrap.servers": broker.address, **self.librdkafka}
        )
        producer.produce("t", values[1])
        self.assertEqual(producer.flush(TIMEOUT), 0)
        python = {
            "bootstrap_servers": broker.address,
            "security_protocol": "SSL",
            "ssl_context": self.context(self.alice),
        }
        with contextlib.closing(kafka.KafkaProducer(**python)) as producer:
            producer.send("t", values[2]).get(TIMEOUT)
        java = {
            "security.protocol": "SSL",
            "ssl.truststore.location": self.authority.certificate,
            "ssl.keystore.location": self.alice.pkcs12("other"),
            "ssl.keystore.password": "other",
        }
        faultline(
            "produce",
            "-b",
            broker.address,
            "--command-config",
            self.client_file(java),
            "t",
            input=values[3].decode(),
        )

        self.assertTrue(
            kcat(broker, *as_options(self.librdkafka), "-C", "-t", "t", "-e").split() == values
        )
        with contextlib.closing(
            kafka.KafkaConsumer("t", auto_offset_reset="earliest", **python)
        ) as consumer:
            self.assertTrue([next(consumer).value for _ in values] == values)
        ours = faultline(
            "consume",
            "-b",
            broker.address,
            "--command-config",
            self.client_file(self.librdkafka),
            "t",
            "-e",
            "--from",
            "earliest",
        ).text
        self.assertTrue(ours.encode().split() == values)

    def test_the_log_says_why_a_handshake_has_failed(self):
        broker = self.start(
            "ssl.client.auth=required", "ssl.principal.mapping.rules=RULE:CN=(a.*)/$1/"
        )
        self.connect(self.context(self.alice))
        for identity in None, Identity(self.folder, "eve"), self.authority.issue("bob"):
            self.assertRaises(OSError, self.connect, self.context(identity))
        with (
            socket.create_connection(("127.0.0.1", broker.port), TIMEOUT) as plain,
            contextlib.suppress(ConnectionError),
        ):
            plain.sendall(API_VERSIONS)
            self.assertEqual(plain.recv(1), b"")
        socket.create_connection(("127.0.0.1", broker.port)).close()
        distrustful = self.client_file(
            {**self.librdkafka, "ssl.ca.location": self.folder / "eve.crt"}
        )
        said = faultline(
            "topic",
            "list",
            "-b",
            broker.address,
            "--command-config",
            distrustful,
            "--timeout",
            3000,
            status=2,
        ).text
        self.assertIn("the certificate of CN=server is refused", said)
        log = broker.stop()[1]
        for why in (
            "did not return a certificate",
            "CN=eve is refused",
            "matches CN=bob",
            "speaks plain text",
        ):
            self.assertRegex(log, f"tls.handshake_failed.*{why}")

    def test_the_certificate_names_the_user_and_only_an_admin_can_make_the_broker_read_a_file(self):
        broker = self.start(
            "ssl.client.auth=requested",
            "ssl.principal.mapping.rules=RULE:CN=(.*)/$1/U",
            "super.users=User:ALICE",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        )
        trust = {"security.protocol": "SSL", "ssl.truststore.location": self.authority.certificate}
        for identity, message in (
            (self.alice, "/missing: cannot be read"),
            (self.authority.issue("bob"), "AUTHORIZATION_FAILED"),
            (None, "AUTHORIZATION_FAILED"),
        ):
            client = self.client_file(
                {**trust, "ssl.keystore.location": identity.store if identity else ""}
            )
            said = faultline(
                "config",
                "set",
                "broker",
                1,
                "listener.name.plaintext.ssl.keystore.location=/missing",
                "-b",
                broker.address,
                "--command-config",
                client,
                status=1,
            ).text
            self.assertIn(message, said)

    def test_protocols_and_suites_are_those_of_the_settings(self):
        self.start(
            "ssl.enabled.protocols=TLSv1.2",
            "ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        )
        self.assertEqual(self.connect().cipher()[:2], ("ECDHE-ECDSA-CHACHA20-POLY1305", "TLSv1.2"))

    def test_a_client_cannot_choose_a_costly_finite_field(self):
        address = self.start().address
        for group, is_served in ("P-384", True), ("ffdhe8192", False):
            done = subprocess.run(
                ["openssl", "s_client", "-tls1_3", "-groups", group, "-connect", address],
                input=b"",
                capture_output=True,
                timeout=TIMEOUT,
            )
            self.assertEqual(b"Cipher is TLS_AES" in done.stdout, is_served, group)

    def test_an_encrypted_key_needs_its_password(self):
        openssl(
            "pkcs8",
            "-topk8",
            "-in",
            self.server.key,
            "-out",
            self.server.store,
            "-passout",
            "pass:secret",
        )
        self.server.store.write_text(
            self.server.store.read_text() + self.server.certificate.read_text()
        )
        self.assertRaisesRegex(
            AssertionError, "password is wrong", self.start, "ssl.key.password=guess"
        )
        self.start("ssl.key.password=secret")
        self.connect()

    def test_a_certificate_is_replaced_by_its_file_or_by_a_setting(self):
        broker = self.start()
        old = self.connect()
        self.authority.issue("server", hosts=LOOPBACK)
        wait_until(
            lambda: self.serial() != old.getpeercert()["serialNumber"], "the new certificate"
        )

        def set_store(identity, status):
            return faultline(
                "config",
                "set",
                "broker",
                1,
                f"listener.name.plaintext.ssl.keystore.location={identity.store}",
                "-b",
                broker.address,
                "--command-config",
                self.client_file(self.librdkafka),
                status=status,
            ).text

        before = self.serial()
        self.assertIn("lacks this node's name", set_store(self.alice, 1))
        renamed = self.authority.issue("renamed", hosts=LOOPBACK)
        self.assertIn("ssl.allow.dn.changes", set_store(renamed, 1))
        self.assertEqual(self.serial(), before)
        set_store(self.authority.issue("next", "/CN=server", hosts=LOOPBACK), 0)
        self.assertNotEqual(self.serial(), before)
        old.sendall(API_VERSIONS)
        self.assertTrue(old.recv(4096))

    def test_an_idle_connection_takes_less_than_40_or_48_kb(self):
        count = int(os.environ.get("TLS_CONNECTIONS", 500))
        resource.setrlimit(
            resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2
        )
        broker = self.start(
            "max.login.cpu.percent=100",
            f"max.connections={2 * count}",
            f"max.connections.per.ip={2 * count}",
        )
        context = self.context()
        context.set_ecdh_curve("prime256v1")
        self.connect(context)
        before = broker.resident_bytes()
        for _ in range(count):
            self.connect(context)
        # With OpenSSL 3.5, a connection was measured at 45 KB.
        limit = 40_000 if ssl.OPENSSL_VERSION_INFO < (3, 1) else 48_000
        wait_until(
            lambda: broker.resident_bytes() - before < count * limit, "idle stacks to be trimmed"
        )


class Load(threading.Thread):
    """Writes numbers to the topic t until it is left. `acknowledged` has those that the cluster has
    confirmed."""

    def __init__(self, address, settings):
        super().__init__()
        self.producer = confluent_kafka.Producer(
            {
                "bootstrap.servers": address,
                "enable.idempotence": True,
                "log_level": 0,
                "reconnect.backoff.max.ms": 200,
                **settings,
            }
        )
        self.acknowledged, self.ends = [], threading.Event()

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.ends.set()
        self.join()

    def run(self):
        number = 0
        while not self.ends.wait(0.005):
            number += 1
            self.producer.produce(
                "t",
                str(number),
                on_delivery=lambda error, sent: error or self.acknowledged.append(sent.value()),
            )
            self.producer.poll(0)
        self.producer.flush(TIMEOUT)

    def await_progress(self):
        before = len(self.acknowledged)
        wait_until(lambda: len(self.acknowledged) > before + 20, "acknowledgements", TIMEOUT)


class ThreeNodes(Case):
    def assert_has(self, cluster, options, load):
        self.assertEqual(
            set(load.acknowledged) - set(kcat(cluster, *options, "-C", "-t", "t", "-e").split()),
            set(),
        )

    def test_a_secure_cluster_serves_only_its_administrator_and_gets_a_new_key_while_it_runs(self):
        with Cluster(3, options=["--secure"]) as cluster:
            address, directory = cluster.address, pathlib.Path(cluster.directory)
            client = directory / "client.properties"
            self.assertEqual(client.stat().st_mode & 0o077, 0)
            faultline(
                "topic",
                "create",
                "t",
                "-b",
                address,
                "--command-config",
                client,
                "--config",
                "min.insync.replicas=3",
            )
            faultline("topic", "list", "-b", address, "--timeout", 500, status=6)
            with unittest.mock.patch.dict(os.environ, FAULTLINE_COMMAND_CONFIG=str(client)):
                faultline("topic", "list")
                faultline(
                    "topic", "list", "--command-config", self.folder / "the-option-wins", status=2
                )
            settings = dict(
                line.split("=", 1)
                for line in client.read_text().splitlines()
                if not line.startswith("#")
            )
            faultline(
                "topic",
                "list",
                "-b",
                address,
                "--command-config",
                self.client_file({**settings, "sasl.password": "x"}),
                "--timeout",
                1000,
                status=1,
            )
            key = self.folder / "new.key"
            faultline("key", "create", key)
            faultline("key", "use", key, "--data", directory / "node-1/data", status=1)
            with Load(address, settings) as load:
                for changes, step in enumerate(("accept", "use", "install"), 1):
                    for node in NODES:
                        faultline("key", step, key, "--data", directory / f"node-{node}/data")
                    logs = [directory / f"node-{node}/log" for node in NODES]
                    wait_until(
                        lambda: all(
                            log.read_text().count("auth.key_changed") == changes for log in logs
                        ),
                        "the new key",
                    )
                    load.await_progress()
                faultline("key", "install", key, "--data", directory)
                cluster.run("add")
                load.await_progress()
            self.assert_has(cluster, ["-F", client], load)
            self.assertNotIn("auth.wrong_key", "".join(log.read_text() for log in logs))

    def test_a_cluster_moves_to_tls_node_by_node_and_loses_no_write(self):
        with Cluster(3) as cluster:
            address, state = cluster.address, pathlib.Path(cluster.directory, "cluster.json")
            faultline(
                "topic",
                "create",
                "t",
                "-b",
                address,
                "--partitions",
                3,
                "--config",
                "min.insync.replicas=2",
            )
            secure = [
                "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL",
                "ssl.client.auth=required",
                *self.stores,
            ]

            def roll(settings, load):
                state.write_text(
                    json.dumps({**json.loads(state.read_text()), "settings": settings})
                )
                for node in NODES:
                    cluster.run("restart", str(node))
                    load.await_progress()

            with Load(address, {}) as plain:
                roll([*secure, "ssl.allow.plaintext=true"], plain)
            pathlib.Path(cluster.directory, "client.properties").write_text(
                self.client_file(self.librdkafka).read_text()
            )
            with Load(address, self.librdkafka) as encrypted:
                roll(secure, encrypted)
            self.assertEqual(
                len(kcat(cluster, *as_options(self.librdkafka), "-C", "-t", "t", "-e").split()),
                len(plain.acknowledged) + len(encrypted.acknowledged),
            )
            for load in plain, encrypted:
                self.assert_has(cluster, as_options(self.librdkafka), load)
            for node in json.loads(state.read_text())["nodes"]:
                for port in node["port"], node["controller_port"]:
                    with (
                        socket.create_connection(("127.0.0.1", port), TIMEOUT) as peer,
                        contextlib.suppress(ConnectionError),
                    ):
                        peer.sendall(API_VERSIONS)
                        self.assertEqual(peer.recv(1), b"")
