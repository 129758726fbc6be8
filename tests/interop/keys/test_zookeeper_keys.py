"""Walks the keys in Apache ZooKeeper's sources. It has no list of them, so this test takes the keys
that its parser of zoo.cfg compares, and each text that looks like a system property."""

import re
import zipfile
from pathlib import Path

import pytest
from keys.reference import keys_in

from bench.versus.java import fetch_jars
from support.program import faultline
from zookeeper.ensemble import ZOOKEEPER_VERSION

pytestmark = [pytest.mark.ci, pytest.mark.needs("java", "mvn")]


@pytest.fixture(scope="module")
def apache_keys():
    jars = fetch_jars((f"org.apache.zookeeper:zookeeper:{ZOOKEEPER_VERSION}:sources",))
    [path] = Path(jars.class_path).parent.glob("zookeeper-*-sources.jar")
    with zipfile.ZipFile(path) as jar:
        files = {name: jar.read(name).decode() for name in jar.namelist() if name.endswith(".java")}
    text = "".join(files.values())
    parser = files["org/apache/zookeeper/server/quorum/QuorumPeerConfig.java"]

    starts = r"zookeeper|jute|znode|readonlymode|quorum\.auth|jvm\.pause"
    keys = {
        key.removeprefix("zookeeper.") for key in re.findall(rf'"((?:{starts})\.[\w.-]*\w)"', text)
    }
    keys |= set(re.findall(r'key\.equals\("([^"]+)"\)', parser))
    for rest in re.findall(r'getConfigPrefix\(\) \+ "([^"]+)"', text):
        keys |= {f"ssl.{rest}", f"ssl.quorum.{rest}"}
    assert len(keys) > 200
    return keys


def complaint(*lines):
    """Returns the first error. The last line is wrong, so that no server starts."""
    Path("zoo.cfg").write_text("".join(f"{line}\n" for line in (*lines, "maxSessions=last")))
    return faultline("zookeeper", "--config", "zoo.cfg", status=2).stderr


def test_each_key_has_exactly_one_class(apache_keys):
    applied = keys_in("ZooKeeper settings")
    classes = applied, keys_in("Harmless ZooKeeper keys"), keys_in("Refused ZooKeeper keys")
    assert sorted(key for key in apache_keys if sum(key in one for one in classes) != 1) == []


def test_harmless_keys_are_accepted_and_unknown_ones_are_not(apache_keys, folder):
    harmless = sorted(keys_in("Harmless ZooKeeper keys") & apache_keys)
    assert len(harmless) > 150
    assert "maxSessions" in complaint(*(f"zookeeper.{key}=1" for key in harmless))
    assert "did you mean 'sslQuorum'" in complaint("sslQorum=true")


@pytest.mark.parametrize(
    "line",
    [
        "requireClientAuthScheme=sasl",
        "sessionRequireClientSASLAuth=TRUE",
        "enforce.auth.enabled=true",
        "enforce.auth.schemes=digest",
        "quorum.auth.enableSasl=true",
        "quorum.auth.serverRequireSasl=true",
        "quorum.auth.learnerRequireSasl=true",
        "sslQuorum=true",
        "ssl.clientHostnameVerification=true",
        "ssl.crl=true",
        "ssl.context.supplier.class=a.B",
        "DigestAuthenticationProvider.enabled=false",
        "DigestAuthenticationProvider.digestAlg=SHA256",
        "authProvider.1=com.example.X509AuthenticationProvider",
        "ensembleAuthName=a",
        "audit.enable=true",
        "db.autocreate=false",
        "oraclePath=a",
        "skipACL=true",
        "group.1=1:2",
    ],
)
def test_a_protection_that_the_server_lacks_stops_its_start(line, folder):
    assert f"zoo.cfg:1: {line.split('=')[0]}: " in complaint(line)


def test_a_value_that_asks_for_nothing_is_accepted(folder):
    assert "maxSessions" in complaint(
        "sslQuorum=False",
        "forceSync=yes",
        "skipACL=false",
        "DigestAuthenticationProvider.enabled=true",
        "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
    )
