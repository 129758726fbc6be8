"""The oracle of the Streams workloads accepts what TopologyTestDriver computes, and reports a
result that is changed, doubled or left out."""

import subprocess
from pathlib import Path

import pytest

from bench.versus.java import KAFKA_VERSION, fetch_jars
from clients.install import JVM_OPTIONS, SOURCES

pytestmark = [pytest.mark.ci, pytest.mark.needs("java", "mvn")]

SEEDS = {"windows": 12, "joins": 20, "punctuators": 6, "global-stores": 6}
# Kafka Streams breaks these promises even in TopologyTestDriver.
LIBRARY_BUGS = {
    ("windows", 2): "no results",
    ("joins", 19): "a join reports no partner only if none comes within the grace period",
}


@pytest.fixture(scope="module")
def class_path(tmp_path_factory):
    folder = tmp_path_factory.mktemp("classes")
    names = "kafka-streams", "kafka-streams-test-utils"
    jars = fetch_jars([f"org.apache.kafka:{name}:{KAFKA_VERSION}" for name in names]).class_path
    sources = f"{SOURCES / 'java'}:{SOURCES / 'streams'}"
    check = Path(__file__).with_name("OracleCheck.java")
    options = "-proc:none", "-sourcepath", sources, "-cp", jars, "-d", folder
    subprocess.run(["javac", *options, check], check=True)
    return f"{folder}:{jars}"


@pytest.mark.parametrize("workload", SEEDS)
def test_the_oracle_reports_exactly_the_tampered_outputs(workload, class_path, tmp_path):
    java = "java", *JVM_OPTIONS, f"-Djava.io.tmpdir={tmp_path}", "-cp", class_path
    command = [*java, "OracleCheck", workload, str(SEEDS[workload])]
    lines = subprocess.check_output(command, cwd=tmp_path, text=True).splitlines()
    assert len(lines) == 4 * SEEDS[workload]

    for line in lines:
        seed, tampering, results, broken, application = line.split("\t")
        if bug := LIBRARY_BUGS.get((workload, int(seed))):
            assert bug in (broken if int(results) else "no results"), line
            continue
        assert int(results) >= 20, line
        may_repeat = application.startswith("at_least_once")
        if tampering == "none" or (tampering == "doubled" and may_repeat):
            assert not broken, line
        else:
            endings = {
                "changed": ("is right", "within the grace period"),
                "doubled": "is doubled",
                "left out": "is missing",
            }
            assert broken.endswith(endings[tampering]), line
            assert ";" not in broken, line
