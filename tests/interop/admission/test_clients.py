"""Tests whom a real broker admits: lists of cipher suites, and trust stores that change."""

import socket
import ssl
import subprocess

import pytest
from broker import Broker
from certificates import Identity
from test_tls import API_VERSIONS, TIMEOUT

from support.program import FAULTLINE

pytestmark = pytest.mark.ci

ECDSA_12 = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"
RSA_12 = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"
SIGNAL = "TLS_EMPTY_RENEGOTIATION_INFO_SCSV"


class Site:
    """Two authorities, and a client of each. The broker's key is of the type EC."""

    def __init__(self, folder):
        self.folder = folder
        self.kept, removed = Identity(folder, "kept"), Identity(folder, "removed")
        self.server = self.kept.issue("server", hosts="IP:127.0.0.1")
        self.operator, self.revoked = self.kept.issue("operator"), removed.issue("revoked")
        self.both = folder / "both.crt"
        self.both.write_text(self.kept.certificate.read_text() + removed.certificate.read_text())

    def broker(self, *settings):
        return Broker(
            "listener.security.protocol.map=PLAINTEXT:SSL",
            f"ssl.keystore.location={self.server.store}",
            f"ssl.truststore.location={self.both}",
            *settings,
        )

    def secure(self, plain, identity):
        context = ssl.create_default_context(cafile=self.kept.certificate)
        context.load_cert_chain(identity.store)
        return context.wrap_socket(plain, server_hostname="127.0.0.1")

    def configure(self, broker, **stores):
        client = self.folder / "client.properties"
        client.write_text(
            f"security.protocol=SSL\nssl.ca.location={self.kept.certificate}\n"
            f"ssl.keystore.location={self.operator.store}\n"
        )
        settings = [f"listener.name.plaintext.ssl.{k}.location={v}" for k, v in stores.items()]
        command = [FAULTLINE, "config", "set", "broker", "1", *settings, "-b", broker.address]
        subprocess.run([*command, "--command-config", client], check=True, timeout=TIMEOUT)

    def serves(self, broker, identity, plain=None):
        try:
            with self.secure(plain or connect(broker), identity) as secure:
                return responds(secure)
        except ssl.SSLError, ConnectionError:
            return False


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


def connect(broker):
    return socket.create_connection(("127.0.0.1", broker.port), TIMEOUT)


def responds(secure):
    secure.sendall(API_VERSIONS)
    return bool(secure.recv(16384))


@pytest.mark.parametrize("signal", [SIGNAL, "TLS_FALLBACK_SCSV"])
def test_a_signalling_suite_enables_no_version(site, signal):
    with (
        site.broker(f"ssl.cipher.suites={ECDSA_12},{signal}") as broker,
        site.secure(connect(broker), site.operator) as secure,
    ):
        assert secure.cipher()[:2] == ("ECDHE-ECDSA-AES256-GCM-SHA384", "TLSv1.2")


@pytest.mark.parametrize(
    "suites, protocols",
    [
        (SIGNAL, "TLSv1.2,TLSv1.3"),
        (f"{ECDSA_12},{SIGNAL}", "TLSv1.3"),
        (RSA_12, "TLSv1.2,TLSv1.3"),
        (f"{RSA_12},TLS_AES_128_GCM_SHA256", "TLSv1.2"),
        ("TLS_PSK_WITH_AES_128_GCM_SHA256", "TLSv1.2"),
        ("TLS_ECDHE_ECDSA_WITH_NULL_SHA", "TLSv1.2"),
    ],
)
def test_a_broker_that_could_serve_no_client_does_not_start(site, suites, protocols):
    broker = site.broker(f"ssl.cipher.suites={suites}", f"ssl.enabled.protocols={protocols}")
    with pytest.raises(AssertionError, match="did not start.*cipher suites"), broker:
        pass


def test_a_removed_authority_loses_its_open_connections(site):
    with (
        site.broker("ssl.client.auth=required") as broker,
        connect(broker) as before_handshake,
        site.secure(connect(broker), site.revoked) as revoked,
        site.secure(connect(broker), site.operator) as operator,
    ):
        assert responds(revoked)
        site.configure(broker, truststore=site.kept.certificate)
        assert not site.serves(broker, site.revoked, before_handshake)
        assert not responds(revoked)
        assert responds(operator)


def test_a_session_cannot_be_resumed(site):
    with site.broker("ssl.client.auth=required") as broker:
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            context = ssl.create_default_context(cafile=site.kept.certificate)
            context.load_cert_chain(site.revoked.store)
            context.maximum_version = version
            session = None
            for _ in range(2):
                with context.wrap_socket(
                    connect(broker), server_hostname="127.0.0.1", session=session
                ) as secure:
                    assert responds(secure) and not secure.session_reused
                    session = secure.session


@pytest.mark.parametrize("loses_key_store", [False, True])
def test_a_removed_authority_stays_out_at_a_restart(site, loses_key_store):
    with site.broker("ssl.client.auth=required") as broker:
        keys = site.folder / "copy.pem"
        keys.write_text(site.server.store.read_text())
        site.configure(broker, truststore=site.kept.certificate, keystore=keys)
        if loses_key_store:
            keys.unlink()
        broker.kill()
        broker.start()
        assert not site.serves(broker, site.revoked)
        assert site.serves(broker, site.operator)


def test_a_first_user_does_not_return_with_its_first_password(tmp_path):
    broker = Broker(
        "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
        "sasl.enabled.mechanisms=SCRAM-SHA-256",
    )
    first_user = "SCRAM-SHA-256=[name=admin,password=first]"
    words = f"format --data {broker.data} --node-id 1 --cluster-id c --standalone --add-scram"
    subprocess.run([FAULTLINE, *words.split(), first_user], check=True, timeout=TIMEOUT)

    def succeeds(password, *arguments):
        client = tmp_path / "client.properties"
        client.write_text(
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\n"
            f"sasl.username=admin\nsasl.password={password}\n"
        )
        command = [FAULTLINE, *arguments, "-b", broker.address, "--command-config", client]
        return (
            subprocess.run(command, input=b"second\n", timeout=TIMEOUT, check=False).returncode == 0
        )

    with broker:
        assert succeeds("first", "user", "set", "admin", "--mechanism", "SCRAM-SHA-256")
        broker.kill()
        broker.start()
        assert not succeeds("first", "user", "list")
        # A password of PLAIN is only in the properties, so a request cannot seem to replace it.
        jaas = 'listener.name.plaintext.plain.sasl.jaas.config=Module required user_a="b";'
        assert not succeeds("second", "config", "set", "broker", "1", jaas)
        assert succeeds("second", "user", "list")
