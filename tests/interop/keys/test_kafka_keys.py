"""Walks Apache Kafka's own lists of keys, from its jars. A key that the table lacks fails here."""

import re
import subprocess
from pathlib import Path

import pytest
from broker import Broker
from keys.reference import keys_in
from wire import BROKER, SET, TOPIC, Client

from bench.versus.java import fetch_jars
from support.program import faultline

pytestmark = [pytest.mark.ci, pytest.mark.needs("java", "mvn")]

OK, INVALID_CONFIG, INVALID_REQUEST = 0, 40, 42
CLIENT_METRICS, GROUP = 16, 32

APPLIED = (
    "Broker settings",
    "TLS and SASL",
    "Topic defaults",
    "Further broker keys that are applied",
)
HARMLESS = "Harmless broker keys", "Broker settings without effect", "Topic defaults without effect"
REFUSED = ("Refused broker keys",)

# A second opinion, by name: these keys may restrict access, or promise durability.
SUSPECT = re.compile(
    r"ssl\.|sasl\.|security|principal|authoriz|policy|callback|\.class|connections|quota|token"
    r"|flush|replication\.factor|isr|insync|unclean|remote\.log\.storage\.system"
)
# Each of these has been looked at, and does neither.
CLEARED = re.compile(
    r"""sasl\.(kerberos|login\.(connect|read|refresh|retry)|mechanism)\..*
    |sasl\.oauthbearer\.(assertion\..*|client\..*|scope.*|token\..*|jwks\.endpoint\.retry\..*)
    |ssl\.protocol|ssl\.secure\.random\.implementation|delegation\.token\..*
    |.*\.quota\.window\..*|remote\.log\.(metadata|storage)\.manager\.class\..*
    |log\.flush\.(start\.)?offset\.checkpoint\.interval\.ms|unclean\.leader\.election\.interval\.ms
    |replica\.selector\.class|group\.streams\.topology\.description\.plugin\.class""",
    re.VERBOSE,
)


@pytest.fixture(scope="module")
def kafka():
    """Returns Kafka's defaults by scope and key."""
    command = ["java", "-cp", fetch_jars().class_path, Path(__file__).with_name("KafkaKeys.java")]
    listed = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    keys = {}
    for scope, key, default in re.findall(r"^([\w-]+)\t(\S+)\t(.*)$", listed, re.MULTILINE):
        keys.setdefault(scope, {})[key] = default
    assert len(keys["broker"]) > 350
    return keys


@pytest.fixture(scope="module")
def client():
    with Broker() as broker:
        yield Client(broker.address)


def test_each_key_of_a_broker_has_exactly_one_class(kafka):
    classes = [keys_in(*titles) for titles in (APPLIED, HARMLESS, REFUSED)]
    assert [key for key in kafka["broker"] if sum(key in one for one in classes) != 1] == []


def test_each_key_of_a_topic_or_a_group_has_a_class(kafka):
    topics = keys_in("Topic settings", "Topic settings without effect", "Refused topic keys")
    assert set(kafka["topic"]) - topics == set()
    assert set(kafka["group"]) - keys_in("Group settings", "Group settings without effect") == set()


def test_no_protection_is_called_harmless(kafka):
    suspects = {key for key in kafka["broker"] if SUSPECT.search(key)}
    assert len(suspects) > 100
    uncleared = {key for key in suspects if not CLEARED.fullmatch(key)}
    assert uncleared - keys_in(*APPLIED, *REFUSED) == set()


def test_a_broker_starts_with_kafkas_default_of_each_key_that_it_does_not_apply(kafka):
    unapplied = keys_in(*HARMLESS, *REFUSED, "Further broker keys that are applied")
    unapplied -= {"broker.id", "log.dir"}
    stated = {key: value for key, value in kafka["broker"].items() if value}
    defaults = [f"{key}={value}" for key, value in stated.items() if key in unapplied]
    assert len(defaults) > 150
    with Broker(*defaults) as broker:
        assert Client(broker.address).create("t") == OK


def test_a_file_and_a_container_and_a_request_refuse_the_same_keys(kafka, client, folder):
    keys = sorted(keys_in(*REFUSED) & set(kafka["broker"]))
    assert "sasl.server.callback.handler.class" in keys
    Path("file").write_text("".join(f"{key}=com.example.Own\n" for key in keys))
    variables = {"KAFKA_" + key.upper().replace(".", "_"): "com.example.Own" for key in keys}
    start = "broker", "--data", "data", "--listen", "127.0.0.1:0"
    for errors in (
        faultline(*start, "--config", "file", status=2, timeout=60).stderr,
        faultline(*start, "--container", variables=variables, status=2, timeout=60).stderr,
    ):
        assert [key for key in keys if f" {key}: " not in errors] == []
    for key in keys:
        for name in "1", "":
            assert client.alter(BROKER, name, (key, SET, "com.example.Own")) == INVALID_REQUEST


def test_a_request_is_accepted_only_if_it_takes_effect_or_is_harmless(kafka, client):
    described = client.describe(BROKER, "1")
    dynamic = {key for key, entry in described.items() if not entry["read_only"]}
    # Topic defaults in another unit are described in milliseconds.
    allowed = dynamic | keys_in("Topic defaults", *HARMLESS)
    accepted = {
        prefix + key
        for key, default in kafka["broker"].items()
        for prefix in ("", "listener.name.plaintext.")
        for value in ("1", "required", *([default] if key not in keys_in(*REFUSED) else []))
        if client.alter(BROKER, "1", (prefix + key, SET, value), validate_only=True) == OK
    }
    assert "log.retention.ms" in accepted
    harmless_of_listeners = {"listener.name.plaintext." + key for key in keys_in(*HARMLESS)}
    limits_at_default = {
        "listener.name.plaintext." + key for key in keys_in("Refused listener keys")
    }
    assert accepted - allowed - harmless_of_listeners - limits_at_default == set()


def test_topics_and_groups_take_kafkas_defaults_and_client_metrics_take_nothing(kafka, client):
    refused = keys_in("Refused topic keys")
    defaults = [(key, value) for key, value in kafka["topic"].items() if key not in refused]
    assert client.create("defaults", defaults) == OK
    for key, value in [*((key, "2048") for key in refused), ("remote.storage.enable", "true")]:
        assert client.create("refused", [(key, value)]) == INVALID_CONFIG
        assert client.alter(TOPIC, "defaults", (key, SET, value)) == INVALID_CONFIG
    for key, value in kafka["group"].items():
        assert not value or client.alter(GROUP, "g", (key, SET, value)) == OK, key
    for key in kafka["client-metrics"]:
        assert client.alter(CLIENT_METRICS, "m", (key, SET, "1000")) == INVALID_REQUEST
