"""Under `like`, a run loses what Apache Kafka loses, or its result names the difference."""

import pytest

from support.program import ANY_STATUS, faultline

OLD_TIMESTAMPS = """duration = "6s"
cluster.config = { "log.retention.check.interval.ms" = 500 }
topic = [{ name = "t", config = { "retention.ms" = 86400000 } }]
producer = [{ name = "w", from = "200ms", every = "100ms" }]
group = [{ name = "g", reset = "earliest", every = "4s", batch = 500 }]
fault = [{ at = "0s", kind = "clock_step", node = "w-0", by = "-48h" }]
"""
# The member still works on its first records when the leader is killed.
BUSY_QUEUE = """duration = "30s"
cluster = { brokers = 3, config = { "broker.session.timeout.ms" = 4000 } }
topic = [{ name = "t" }]
producer = [{ name = "w", every = "500ms" }]
fault = [{ at = "5s", kind = "kill", node = "leader of t-0", restart_after = "1s" }]
[[share_group]]
name = "q"
reset = "latest"
work = "12s"
lock_duration = "20s"
request_timeout = "5s"
release = 0
reject = 0
late = 0
poison = 0
"""


@pytest.fixture
def run(tmp_path):
    def run_text(text, like, *options, status=0):
        (tmp_path / "s.toml").write_text(text)
        words = "s.toml", "--like", like, "--jobs=1", "--no-shrink", *options
        return faultline("run", *words, status=status, cwd=tmp_path)

    return run_text


@pytest.mark.parametrize("like", ["kafka-3", "kafka-4"])
def test_kafka_deletes_records_with_old_timestamps_at_its_next_check(run, like):
    assert run(OLD_TIMESTAMPS, like, "--json").json["impact"]["by_groups"]["lost"] > 0


def test_our_broker_keeps_them_for_a_while(run):
    result = run(OLD_TIMESTAMPS, "faultline", "--json").json
    assert result["impact"]["by_groups"]["lost"] == 0
    assert "unlike Kafka" not in result["conditions"]


def test_kafka_forgets_a_start_that_no_acknowledgement_has_stored(run):
    result = run(BUSY_QUEUE, "kafka-4", "--json", status=1).json
    assert {finding["anomaly"] for finding in result["seeds"][0]["findings"]} == {"share-lost"}
    assert result["impact"]["by_share_groups"]["lost"] > 0


@pytest.mark.parametrize(
    ("like", "options"),
    [
        ("faultline", []),
        ("kafka-4", ["--set", "share_group[0].reset=earliest"]),
        ("kafka-4", ["--set", "share_group[0].work=10ms"]),
    ],
    ids=["our broker", "earliest", "acknowledged"],
)
def test_a_start_that_is_stored_survives_the_leader(run, like, options):
    assert run(BUSY_QUEUE, like, *options).stdout.startswith("valid: 1 of 1 seed\n")


def test_text_json_and_report_name_all_differences_that_the_scenario_can_meet(run, tmp_path):
    text = """duration = "2s"
        topic = [{ name = "t" }]
        producer = [{ name = "w" }]
        fault = [{ at = "1s", kind = "clock_step", by = "1h" }]
        chaos.disk_full = { every = "1s", for = "10ms" }"""
    said = " ".join(run(text, "kafka-4").stdout.split())
    assert "unlike Kafka expiry after a broker's clock jumps ahead, a full disk (" in said

    stated = run(text, "kafka-4", "--json").json["conditions"]["unlike Kafka"]
    assert "expires no records" in stated and "full disk goes on" in stated
    faultline("report", "s.toml", "--set=like=kafka-4", "--out=r.html", cwd=tmp_path)
    assert "expires no records" in (tmp_path / "r.html").read_text()


@pytest.mark.parametrize(("fault", "is_named"), [("lost-disk", True), ("kill-leader", False)])
def test_an_assessment_names_the_differences_of_its_faults(tmp_path, fault, is_named):
    (tmp_path / "server.properties").write_text("process.roles=broker,controller\n")
    options = "--faults", fault, "--seeds=1", "--table-only", "--jobs=1", "--json"
    result = faultline(
        "assess", "--broker=server.properties", *options, status=ANY_STATUS, cwd=tmp_path
    ).json
    assert ("static quorum" in result["simulated"].get("unlike_Kafka", "")) == is_named
