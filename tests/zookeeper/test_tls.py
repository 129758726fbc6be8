"""Tests secureClientPort, with kazoo."""

import socket
import ssl

from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError
from kazoo.security import CREATOR_ALL_ACL

from bench.versus.clusters import wait_for
from interop.certificates import LOOPBACK, Identity
from zookeeper import wire
from zookeeper.case import TIMEOUT, Case
from zookeeper.ensemble import reserve_port


class Tls(Case):
    def setUp(self):
        self.authority = Identity(self.directory(), "authority")
        self.store = self.authority.issue("server", hosts=LOOPBACK).pkcs12("secret")
        self.address = self.enterContext(reserve_port()).getsockname()
        self.start(
            f"secureClientPort={self.address[1]}",
            "secureClientPortAddress=127.0.0.1",
            f"ssl.keyStore.location={self.store}",
            "ssl.keyStore.password=secret",
            f"ssl.trustStore.location={self.authority.certificate}",
            nodes=(1,),
        )

    def connect(self, identity):
        context = ssl.create_default_context(cafile=self.authority.certificate)
        if identity:
            context.load_cert_chain(identity.store)
        plain = socket.create_connection(self.address, TIMEOUT)
        return self.enterContext(context.wrap_socket(plain, server_hostname="localhost"))

    def client(self, identity):
        client = KazooClient(
            f"127.0.0.1:{self.address[1]}",
            timeout=TIMEOUT,
            use_ssl=True,
            ca=str(self.authority.certificate),
            certfile=str(identity.certificate),
            keyfile=str(identity.key),
        )
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        client.start(TIMEOUT)
        return client

    def test_the_subject_of_a_certificate_is_an_identity(self):
        alice = self.client(
            self.authority.issue("alice", "/C=DE/O=Acme, Inc/CN=alice/emailAddress=a@b")
        )
        data = bytes(range(256)) * 2000
        alice.create("/own", data, acl=CREATOR_ALL_ACL)
        self.assertEqual(alice.get("/own")[0], data)
        self.assertEqual(
            alice.get_acls("/own")[0][0].id,
            ("x509", r"1.2.840.113549.1.9.1=#1603614062,CN=alice,O=Acme\, Inc,C=DE"),
        )
        self.assertRaises(NoAuthError, self.client(self.authority.issue("bob")).get, "/own")
        self.assertRaises(NoAuthError, self.kazoo().get, "/own")

    def test_a_client_needs_a_trusted_certificate(self):
        for identity, why in (
            (None, "did not return a certificate"),
            (Identity(self.directory(), "eve"), "CN=eve is refused"),
        ):
            self.assertRaises(OSError, self.connect(identity).recv, 1)
            wait_for("the reason in the log", lambda: why in self.ensemble.log(1))

    def test_a_new_key_store_is_taken_without_a_restart(self):
        alice = self.authority.issue("alice")
        client = self.client(alice)
        before = self.connect(alice).getpeercert()["serialNumber"]
        self.authority.issue("server", hosts=LOOPBACK).pkcs12("secret")
        wait_for("the reload", lambda: "tls.reloaded" in self.ensemble.log(1))
        self.assertNotEqual(self.connect(alice).getpeercert()["serialNumber"], before)
        self.assertTrue(client.exists("/"))

    def test_srvr_tells_health_what_a_restart_would_load(self):
        def summary():
            return wire.four_letters(self.ensemble.addresses[1], "srvr")

        good = self.store.read_bytes()
        self.store.write_bytes(good[:100])
        wait_for("a problem", lambda: "Problem: unusable_store server 1" in summary())
        self.authority.issue("server", "/CN=renamed", hosts=LOOPBACK).pkcs12("secret")
        wait_for("a risk", lambda: "Risk: different_store server 1" in summary())
        self.store.write_bytes(good)
        wait_for("the repair", lambda: "_store" not in summary())

    def test_srvr_tells_that_a_restart_would_lose_the_secure_port(self):
        file = self.ensemble.directory / "zoo-1.cfg"
        file.write_text(file.read_text().replace("secureClientPort=", "#secureClientPort="))
        risk = "Risk: different_store server 1 would start without secureClientPort"
        wait_for("a risk", lambda: risk in wire.four_letters(self.ensemble.addresses[1], "srvr"))
