"""Runs the workload and the checker of share groups against real processes of Apache Kafka. This
tests both on a broker that is not ours: docs/guides/testing/real-runs.md."""

from pathlib import Path

import pytest

from bench.versus.java import fetch_jars
from support.program import faultline

pytestmark = [pytest.mark.nightly(every=3), pytest.mark.serial, pytest.mark.needs("java", "mvn")]

FILES = Path(__file__).parent / "apache_kafka"


def run_on_kafka(name, status):
    variables = {
        "FAULTLINE_REAL_SERVER": str(FILES / "server.py"),
        "CLASSPATH": fetch_jars().class_path,
    }
    words = "run", FILES / name, "--real", "--seed", 1, "--json"
    return faultline(*words, status=status, variables=variables).json["seeds"][0]


def test_kills_and_pauses_are_valid():
    assert run_on_kafka("kills-and-pauses.toml", 0)["share_records_accepted"] >= 100


def test_apache_kafka_forgets_where_a_new_group_began():
    findings = run_on_kafka("latest-is-forgotten.toml", 1)["findings"]
    failures = [finding for finding in findings if finding["failure"]]
    assert {finding["anomaly"] for finding in failures} == {"share-lost"}
    assert all("share group latest" in finding["text"] for finding in failures)


def test_our_broker_does_not():
    faultline("run", FILES / "latest-is-forgotten.toml", "--seed", 1)
