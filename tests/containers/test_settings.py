"""Tests what the variables of Kafka's images and config.providers do on a real broker."""

import os
import re
import socket
import ssl
import struct
import subprocess

import pytest
from certificates import Identity, openssl

from broker import wait_until
from support.program import FAULTLINE, ROOT

pytestmark = pytest.mark.ci

# keytool made this store, with one self-signed key for localhost.
JKS = ROOT / "tests/testdata/fuzz/jks_store/localhost.jks"


class Node:
    def __init__(self, data, variables):
        self.log = data.with_suffix(".log")
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                [FAULTLINE, "broker", "--container", "--data", data],
                env=os.environ | {f"KAFKA_{name}": str(value) for name, value in variables.items()},
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
        ready = re.search(r" ready on (\S+)", self.process.stdout.readline())
        self.address = ready and ready[1]

    def ask(self, *words):
        assert self.address, self.log.read_text()
        command = [FAULTLINE, *words, "-b", self.address]
        return subprocess.run(command, capture_output=True, text=True, timeout=60).stdout

    def topics_for(self, *settings):
        client = self.log.with_suffix(".properties")
        client.write_text("\n".join(settings))
        return self.ask("topic", "list", "--command-config", client)


@pytest.fixture
def start(tmp_path):
    nodes = []

    def start_node(protocol="PLAINTEXT", **variables):
        listeners = {"LISTENERS": f"{protocol}://127.0.0.1:0"}
        nodes.append(Node(tmp_path / str(len(nodes)), listeners | variables))
        return nodes[-1]

    yield start_node
    for node in nodes:
        node.process.kill()
        node.process.communicate()


def test_users_and_topics_exist_when_a_protected_broker_is_ready(start):
    node = start(
        "SASL_PLAINTEXT",
        CLIENT_USERS="ann,bob",
        CLIENT_PASSWORDS="hush-1,hush-2",
        AUTHORIZER_CLASS_NAME="kafka.security.authorizer.AclAuthorizer",
        SUPER_USERS="User:ann",
        CREATE_TOPICS="orders:2:1,no/name:1:1",
    )

    def topics(mechanism, user, password):
        login = f"sasl.mechanism={mechanism}", f"sasl.username={user}", f"sasl.password={password}"
        return node.topics_for("security.protocol=SASL_PLAINTEXT", *login)

    for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
        assert "orders" in topics(mechanism, "ann", "hush-1")
    assert "orders" not in topics("PLAIN", "ann", "hush-2") + topics("PLAIN", "bob", "hush-2")
    wait_until(lambda: "node.topic_not_created" in node.log.read_text(), "the warning")
    assert "hush" not in node.log.read_text()


def test_a_topic_is_created_when_its_last_broker_has_come(start):
    with socket.create_server(("127.0.0.1", 0)) as probe:
        voter = f"127.0.0.1:{probe.getsockname()[1]}"
    cluster = dict(CLUSTER_ID="late", CONTROLLER_QUORUM_VOTERS=f"1@{voter}")
    start(PROCESS_ROLES="controller", LISTENERS=f"CONTROLLER://{voter}", **cluster)
    first = start(NODE_ID=2, PROCESS_ROLES="broker", CREATE_TOPICS="wide:1:2,slim:1:1", **cluster)
    assert re.findall("wide|slim", first.ask("topic", "list")) == ["slim"]
    start(NODE_ID=3, PROCESS_ROLES="broker", **cluster)
    wait_until(lambda: "wide" in first.ask("topic", "list"), "the topic")


def test_a_client_gets_no_provided_value(start):
    node = start(
        CONFIG_PROVIDERS="env",
        CONFIG_PROVIDERS_ENV_CLASS="org.apache.kafka.common.config.provider.EnvVarConfigProvider",
        WORD="hush",
        SUPER_USERS="User:${env:KAFKA_WORD}",
    )
    node.ask("config", "set", "broker", "1", "metric.reporters=${env:KAFKA_WORD}")
    described = node.ask("config", "get", "broker", "1")
    assert "super.users" in described
    assert "metric.reporters=${env:KAFKA_WORD}" in described
    assert "hush" not in described + node.log.read_text()


def test_user_interfaces_can_read_a_release(start):
    assert "=4.0" in start().ask("config", "get", "broker", "1", "inter.broker.protocol.version")


@pytest.mark.parametrize(
    ("authorizer", "error"), [("", 61), ("kafka.security.authorizer.AclAuthorizer", 65)]
)
def test_a_token_for_another_user_is_turned_off_or_not_authorized(start, authorizer, error):
    node = start(
        "SASL_PLAINTEXT", CLIENT_USERS="a", CLIENT_PASSWORDS="b", AUTHORIZER_CLASS_NAME=authorizer
    )
    with socket.create_connection(node.address.split(":")) as peer:

        def call(api, version, body):
            peer.sendall(struct.pack(">ihhih", 10 + len(body), api, version, 1, -1) + body)
            length = int.from_bytes(peer.recv(4, socket.MSG_WAITALL), "big")
            return peer.recv(length, socket.MSG_WAITALL)[4:]

        call(17, 1, b"\0\5PLAIN")  # SaslHandshake
        call(36, 1, b"\0\0\0\4\0a\0b")  # SaslAuthenticate
        response = call(38, 3, b"\0\5User\6other\1" + bytes(9))  # CreateDelegationToken
        assert int.from_bytes(response[1:3], "big") == error


def test_jks_stores_serve_mutual_tls(start):
    stores = dict(
        SSL_KEYSTORE_LOCATION=JKS,
        SSL_KEYSTORE_PASSWORD="store-word",
        SSL_KEY_PASSWORD="key-word",
        SSL_TRUSTSTORE_LOCATION=JKS,
    )
    node = start("SSL", SSL_CLIENT_AUTH="required", CREATE_TOPICS="orders:1:1", **stores)
    client = [f"{name.lower().replace('_', '.')}={value}" for name, value in stores.items()]
    assert "orders" in node.topics_for("security.protocol=SSL", *client)
    for name in ("SSL_KEYSTORE_PASSWORD", "SSL_KEY_PASSWORD"):
        assert "password is wrong" in start("SSL", **stores | {name: "other"}).log.read_text()


def test_a_pkcs12_store_may_use_rc2(start, tmp_path):
    own, store = Identity(tmp_path, "own"), tmp_path / "old.p12"
    openssl("pkcs12", "-export", "-legacy", "-in", own.store, "-out", store, "-passout", "pass:a")
    node = start("SSL", SSL_KEYSTORE_LOCATION=store, SSL_KEYSTORE_PASSWORD="a")
    assert node.address, node.log.read_text()
    assert ssl.get_server_certificate(node.address.split(":")) == own.certificate.read_text()


def test_a_password_may_have_a_comma(start):
    assert start("SASL_PLAINTEXT", BROKER_PASSWORD="a,b").address


def test_logins_are_not_dropped_for_a_listener_without_a_protocol(start, tmp_path):
    (tmp_path / "jaas").write_text('KafkaServer { PlainLoginModule required user_ann="a"; };')
    node = start("OUTSIDE", OPTS=f"-Djava.security.auth.login.config={tmp_path}/jaas")
    assert "which protocol OUTSIDE has" in node.log.read_text()


def test_a_listener_may_have_tcp_in_its_name(start):
    assert not start(LISTENER_NAME_A_TCP_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS="Own").address


def test_a_login_to_zookeeper_gets_a_warning(start):
    assert "does not log in" in start(ZOOKEEPER_PROTOCOL="SASL").log.read_text()
