"""Tests what the commands say of keys without effect, and data in which such keys are stored."""

import re
import shutil
from pathlib import Path

from broker import Broker
from cluster import Cluster
from wire import BROKER, SET, Client

from support.program import ROOT, faultline

INVALID_REQUEST = 42
NOT_IN_FORCE = {
    "1": {
        "listener.name.plaintext.ssl.client.auth",
        "max.connections.per.ip.overrides",
        "sasl.enabled.mechanisms",
        "no.such.password",
    },
    "default": {"principal.builder.class", "listener.name.ssl.ssl.truststore.location"},
}


def config(broker, *words, status=0):
    return faultline("config", *words, "-b", broker.address, status=status).text


def warned_keys(broker):
    return set(re.findall(r"node.setting_not_in_force key=(\S+)", broker.stop()[1]))


def test_stored_keys_that_no_broker_applies_are_named_and_can_be_deleted():
    broker = Broker("sasl.enabled.mechanisms=SCRAM-SHA-512")
    shutil.copytree(ROOT / "tests/testdata/stored-keys/data", broker.data, dirs_exist_ok=True)
    all_keys = NOT_IN_FORCE["1"] | NOT_IN_FORCE["default"]
    with broker:
        read = "consume", "orders", "--from", "earliest", "--count", "1", "-b", broker.address
        assert faultline(*read).stdout == "kept\n"
        shown = dict(
            re.findall(r"^([^=]+)=(\S*)", config(broker, "get", "broker", "1"), re.MULTILINE)
        )
        assert {key: shown[key] for key in all_keys & set(shown)} == {
            "sasl.enabled.mechanisms": "SCRAM-SHA-512"
        }
        assert (shown["log.retention.ms"], shown["password.encoder.secret"]) == ("-1", "(hidden)")
        for name in NOT_IN_FORCE:
            assert "changed" in config(broker, "set", "broker", name, "log.roll.ms=900000")
        assert warned_keys(broker) == all_keys

        broker.start()
        for name, keys in NOT_IN_FORCE.items():
            config(broker, "unset", "broker", name, *keys)
        broker.stop()
        broker.start()
        assert warned_keys(broker) == set()


def test_config_set_says_changed_only_of_a_setting_that_takes_effect():
    with Broker() as broker:
        faultline("topic", "create", "t", "-b", broker.address)
        for *resource, setting in (
            ("broker", "1", "num.io.threads=9"),
            ("broker", "default", "remote.fetch.max.wait.ms=9"),
            ("topic", "t", "preallocate=true"),
            ("group", "g", "streams.num.standby.replicas=1"),
        ):
            printed = config(broker, "set", *resource, setting)
            assert "no effect" in printed
            assert "changed" not in printed
        assert config(broker, "set", "topic", "t", "retention.ms=5") == "changed topic t\n"

        for name, setting, fix in (
            ("1", "listener.name.plaintext.ssl.client.auth=required", "the broker's file"),
            ("1", "ssl.client.auht=required", "did you mean 'ssl.client.auth'"),
            ("1", "listener.name.plaintext.max.connections=5", "all listeners"),
            ("1", "listener.name.ssl.ssl.keystore.password=hunter2", "no such listener"),
            ("default", "listener.name.ssl.ssl.keystore.password=hunter2", "one broker"),
        ):
            printed = config(broker, "set", "broker", name, setting, status=1)
            assert fix in printed
            assert "hunter2" not in printed


def test_a_store_is_changed_only_through_the_broker_that_can_read_it():
    with Cluster(2) as cluster:
        change = "listener.name.SSL.ssl.truststore.location", SET, "/nowhere"
        client = Client(cluster.address.split(",")[0])
        assert [client.alter(BROKER, name, change) for name in "12"] == [INVALID_REQUEST] * 2
        assert [client.alter(BROKER, name, ("log.roll.ms", SET, "9000")) for name in "12"] == [0, 0]


def test_a_scenario_and_an_assessment_of_our_broker_refuse_what_it_refuses(folder):
    scenario = (
        'name = "keys"\nduration = "1s"\n[[topic]]\nname = "t"\n[[producer]]\n[cluster.config]\n'
    )
    for key, value in ("create.topic.policy.class.name", "a.B"), ("ssl.client.auth", "required"):
        Path("keys.toml").write_text(f'{scenario}"{key}" = "{value}"\n')
        assert f"{key}: " in faultline("run", "keys.toml", status=2).stderr

    Path("server.properties").write_text("remote.log.storage.system.enable=true\n")
    words = "assess", "--broker", "server.properties", "--like", "faultline"
    assert "no tiered storage" in faultline(*words, status=2).stderr
