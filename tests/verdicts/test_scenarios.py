"""Scenarios one step away from the built-in ones get the right verdict."""

import re

import pytest

from support.program import ANY_STATUS, FAULTLINE, faultline
from verdicts import sweep, sweep_cases

TOPIC = 'topic = [{ name = "t" }]\n'
WRITER = 'producer = [{ name = "w" }]\n'
READER = 'consumer = [{ name = "r" }]\n'
GROUP = 'group = [{ name = "g" }]\n'
THREE = "cluster.brokers = 3\n" + TOPIC + WRITER


@pytest.fixture
def run(tmp_path):
    def run_text(text, *options, status=0, duration="2s"):
        file = tmp_path / "s.toml"
        file.write_text(f'duration = "{duration}"\n{text}')
        quick = () if {"--shrink", "--real"} & set(options) else ("--no-shrink",)
        return faultline("run", file, "--jobs=1", *quick, *options, status=status, cwd=tmp_path)

    return run_text


def first_line(result):
    return result.stdout.split("\n")[0]


def settings(**values):
    lines = (f'cluster.config."{key.replace("_", ".")}" = {it}\n' for key, it in values.items())
    return "".join(lines)


VALID = {
    "append time": settings(log_message_timestamp_type='"LogAppendTime"') + TOPIC + WRITER + READER,
    "keys on a topic that grows": 'topic = [{ name = "t", partitions = 3, grows_at = "1s" }]\n'
    'producer = [{ name = "w", keys = 7 }]\n' + READER,
    "a group on a topic that grows": 'topic = [{ name = "t", partitions = 2, grows_at = "1s" }]\n'
    + WRITER
    + GROUP,
    "no leader rebalance": settings(auto_leader_rebalance_enable="false")
    + THREE
    + 'fault = [{ at = "1s", kind = "stop", node = "leader of t-0", restart_after = "500ms" }]',
    "Kafka's shortest session": settings(group_min_session_timeout_ms=6000)
    + TOPIC
    + WRITER
    + GROUP,
    "Kafka's heartbeat": settings(broker_heartbeat_interval_ms=2000) + THREE,
    "a long session": TOPIC
    + WRITER
    + 'group = [{ name = "g", session_timeout = "45s" }]\n'
    + 'fault = [{ at = "1s", kind = "kill", node = "g-0" }]',
    "a slow client": TOPIC + WRITER + 'admin = [{ name = "a", every = ["0s", "1h"] }]\n'
    'checks.tolerate = ["not-performed"]',
    "no leader rebalance at first": 'cluster.first_config."auto.leader.rebalance.enable" = false\n'
    + THREE
    + 'fault = [{ at = "100ms", kind = "pause", node = "leader of t-0", for = "1800ms" }]',
    "a long session at first": 'cluster.first_config."group.min.session.timeout.ms" = 6000\n'
    + TOPIC
    + WRITER
    + GROUP,
    "retention in two units": settings(log_retention_minutes=0, log_retention_check_interval_ms=100)
    + settings(log_roll_ms=200)
    + TOPIC
    + WRITER
    + 'action = [{ at = "1500ms", do = "alter_config", config."log.retention.ms" = 600000 }]',
    "a number with a leading zero": 'topic = [{ name = "t", config."segment.bytes" = "05000" }]\n'
    + WRITER,
    "a follower that an action adds": THREE.replace('"t"', '"t", replication = 1')
    + 'action = [{ at = "200ms", do = "reassign", partition = "t-0", replicas = [0, 1, 2] }]\n'
    + 'fault = [{ at = "1s", kind = "kill", node = "follower of t-0" }]',
    "lag after a start at the end": TOPIC
    + 'producer = [{ name = "w", sends = 10 }]\nconsumer = [{ name = "r", start = "latest" }]\n'
    + 'fault = [{ at = "100ms", kind = "kill", node = "r-0", restart_after = "600ms" }]\n'
    + 'property = [{ measure = "consumer_lag", at_most = 0, from = "1500ms" }]',
    "latency in a deleted topic": TOPIC
    + WRITER
    + 'consumer = [{ name = "r", every = "200ms" }]\n'
    + 'action = [{ at = "300ms", do = "recreate_topic", topic = "t" }]\n'
    + 'property = [{ measure = "end_to_end_latency", at_most = "1200ms" }]',
    "a minimum ISR that is not that of the transactions' log": settings(min_insync_replicas=3)
    + 'cluster.brokers = 3\ntopic = [{ name = "t", config."min.insync.replicas" = 1 }]\n'
    + 'producer = [{ name = "w", transactional = true }]\n'
    + 'fault = [{ at = "500ms", kind = "stop", restart_after = "1s" }]',
    "rare assignments of a share group": settings(group_share_assignment_interval_ms=40000)
    + settings(group_share_max_assignment_interval_ms=40000)
    + 'topic = [{ name = "t", partitions = 2 }]\n'
    + 'share_group = [{ name = "s", poison = 0, reject = 0 }]\n'
    + WRITER
    + 'fault = [{ at = "1s", kind = "kill", node = "s-0", restart_after = "100ms" }]',
    "a negative limit": settings(log_retention_bytes=-5) + THREE,
    "a setting without effect": settings(replica_fetch_max_bytes=1000) + THREE,
}


@pytest.mark.parametrize("name", VALID)
def test_a_correct_broker_is_not_accused(run, name):
    assert first_line(run(VALID[name])).startswith("valid: 1 of 1 seed")


@pytest.mark.parametrize(
    ("text", "keys"),
    [
        (
            settings(group_min_session_timeout_ms=6000)
            + 'group = [{ name = "g", session_timeout = "1s" }]',
            ("group[0].session_timeout", "group.min.session.timeout.ms"),
        ),
        (
            settings(message_max_bytes=500) + 'producer = [{ name = "w", value_bytes = 900 }]',
            ("producer[0].value_bytes", "message.max.bytes"),
        ),
        (
            settings(offsets_topic_replication_factor=3) + GROUP,
            ("offsets.topic.replication.factor", "cluster.brokers"),
        ),
        (
            'producer = [{ name = "w", value_bytes = 900 }]\n'
            'action = [{ do = "alter_config", topic = "t", config."max.message.bytes" = 500 }]',
            ("producer[0].value_bytes", "max.message.bytes"),
        ),
        (settings(metadata_version_max=1) + GROUP, ("metadata.version.max", "a group")),
        (
            'like = "kafka-4"\n'
            'producer = [{ name = "w", transactional = true, transaction_timeout = "20m" }]',
            ("producer[0].transaction_timeout", "transaction.max.timeout.ms"),
        ),
        (
            settings(group_consumer_heartbeat_interval_ms=2147483647) + WRITER,
            ("group.consumer.heartbeat.interval.ms", "group.consumer.session.timeout.ms"),
        ),
        (settings(disk_timeout_ms=1), ("disk.sync_latency", "disk.timeout.ms")),
        (
            'producer = [{ name = "w", transactional = true, acks = "1" }]',
            ("producer[0].acks", "transactional"),
        ),
    ],
)
def test_two_values_that_contradict_each_other_are_both_named(run, text, keys):
    said = run(TOPIC + text, status=2).stderr
    assert all(key in said for key in keys), said


def test_the_hints_name_what_was_meant(run):
    said = run('topic = [{ name = "t", config = { "log.retention.ms" = 5 } }]', status=2).stderr
    assert "'retention.ms'" in said
    assert "Kafka 4" in run('like = "kafka"\n' + TOPIC + WRITER).stdout


def test_a_conformance_test_under_other_settings_accuses_nobody(run):
    tester = 'admin = [{ name = "a", every = "50ms", actions = ["test_topic"] }]\n'
    said = run(settings(delete_topic_enable="false") + THREE + tester, status=None)
    assert said.returncode in (1, 6) and "violated" not in first_line(said)


def test_brokers_as_a_peer_are_all_other_brokers(run):
    cut = 'fault = [{ at = "1s", kind = "partition", node = "leader of t-0", peer = "brokers" }]'
    seeds = run(THREE + cut, "--seeds=6", "--json").json["seeds"]
    assert [seed["ordered"] for seed in seeds] == [{"partition": 1}] * 6


def test_a_fault_picks_a_node_that_it_can_hit(run):
    faults = """fault = [
      { at = "500ms", kind = "kill", node = "leader of t-0", restart_after = "1s" },
      { at = "600ms", kind = "kill", restart_after = "1s" },
      { at = "400ms", kind = "clog", node = "active controller", peer = "controllers", for = "9ms" },
    ]"""
    result = run(THREE + faults, "--seeds=8", "--json").json
    assert [seed["ordered"] for seed in result["seeds"]] == [{"kill": 2, "clog": 1}] * 8


@pytest.mark.parametrize(("node", "what"), [("broker-0", "writes"), ("r-0", "the reads of r-0")])
def test_an_outage_that_only_the_healing_ends_is_in_the_first_line(run, node, what):
    text = TOPIC + WRITER + READER
    text += (
        f'fault = [{{ at = "500ms", kind = "kill", node = "{node}", restart_after = "forever" }}]'
    )
    assert f"{what} did not resume" in first_line(run(text))
    assert "resume" not in first_line(run(text.replace("forever", "1200ms"), duration="3s"))


def test_a_peer_can_be_a_role(run):
    cut = """[[fault]]
      at = "200ms"
      kind = "partition"
      node = "followers of t-0"
      peer = "leader of t-0"
      for = "forever"
      [liveness]
      write_stall = "500ms"
    """
    assert "was cut off from broker-" in run(THREE + cut, status=3).stdout


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (
            'group = [{ name = "g", max_poll_interval = "300ms", work = "500ms" }]',
            "group g had all of its commits refused",
        ),
        (
            'fault = [{ at = "0s", kind = "kill", restart_after = "1s" },'
            ' { at = "500ms", kind = "pause", for = "100ms" }]',
            "fault[1] (pause at 500ms) was not injected",
        ),
        (
            'fault = [{ at = "0s", kind = "kill", restart_after = "1s" },'
            ' { at = "500ms", kind = "kill" }]',
            "fault[1] (kill at 500ms) was not injected",
        ),
        (
            'like = "kafka-4"\nfault = [{ at = "1s", kind = "sync_error", for = "100ms" }]',
            "fault[0] (sync_error at 1s) had no effect",
        ),
        (
            'fault = [{ at = "500ms", kind = "write_error", for = "300ms" },'
            ' { at = "100ms", kind = "write_error", for = "1ns" }]',
            "fault[1] (write_error at 100ms) had no effect",
        ),
        (
            'fault = [{ at = "1s", kind = "lost_write", for = "1ns" }]',
            "fault[0] (lost_write at 1s) had no effect",
        ),
        ('consumer = [{ name = "r", topics = ["u"] }]', "consumer r-0 read no record"),
        ('admin = [{ name = "a", actions = ["delete_topic"] }]', "completed no delete_topic"),
        (
            'action = [{ do = "unclean_leader", partition = "t-0" }]',
            "action[0] (unclean_leader) was not accepted",
        ),
    ],
)
def test_what_happens_in_no_seed_has_tested_nothing(run, text, words):
    text = (
        'topic = [{ name = "t" }, { name = "u" }]\nproducer = [{ name = "w", topics = ["t"] }]\n'
        + text
    )
    line = first_line(run(text, "--seeds=2", status=1))
    assert line.startswith("tested nothing") and f"{words} in 2 of 2 seeds" in line
    line = first_line(run(text + '\nchecks.tolerate = ["not-performed"]'))
    assert line.startswith("valid") and words in line


def test_a_client_that_fails_whenever_the_swarm_has_it_on_is_in_the_first_line(run):
    text = 'swarm = ["clients"]\ntopic = [{ name = "t" }, { name = "u" }]\n'
    text += 'producer = [{ name = "w", topics = ["t"] }]\n'
    text += 'consumer = [{ name = "r", topics = ["u"] }, { name = "s" }]\n'
    line = first_line(run(text, "--seeds=8"))
    assert re.fullmatch(
        r"valid: 8 of 8 seeds; consumer r-0 read no record when.* [1-7] of 8 seeds", line
    )


def test_no_reader_waits_for_the_records_of_a_deleted_topic(run):
    result = run(VALID["latency in a deleted topic"], "--seeds=3", "--json", duration="5s").json
    assert all(seed["service"]["read_outage_ns"] < 2e9 for seed in result["seeds"])


def test_a_step_of_the_clock_says_where_kafka_differs(run):
    step = TOPIC + WRITER + 'fault = [{ at = "1s", kind = "clock_step", by = "1h" }]'
    assert "expires no records or offsets" in run('like = "kafka-4"\n' + step).stdout


def test_records_that_expire_unread_are_lost_by_the_group(run):
    text = (
        settings(log_retention_check_interval_ms=100, log_retention_ms=500, log_roll_ms=200)
        + TOPIC
        + WRITER
        + READER
        + GROUP
        + 'fault = [{ at = "500ms", kind = "kill", node = "g-0", restart_after = "2s" }]\n'
    )
    result = run(text, "--json", duration="3s").json
    readers = {it["name"]: it for it in result["seeds"][0]["service"]["readers"]}
    assert readers["r-0"]["skipped"] == 0 < readers["g"]["skipped"]
    assert f"never processed {readers['g']['skipped']} of" in result["headline"]
    run(text + 'checks.forbid = ["lost-by-group"]', status=1, duration="3s")


EXPIRING = settings(log_retention_check_interval_ms=100, log_roll_ms=200)


def test_retention_takes_records_from_a_group_in_a_compacted_topic_too(run):
    text = EXPIRING + settings(log_retention_ms=500, log_cleanup_policy='"compact,delete"') + TOPIC
    text += 'producer = [{ name = "w", keys = 100000, batch = 1 }]\n' + GROUP
    text += 'fault = [{ at = "500ms", kind = "kill", node = "g-0", restart_after = "2s" }]\n'
    assert "a group never processed" in first_line(run(text, duration="3s"))


def test_retention_takes_records_from_a_share_group(run):
    text = EXPIRING + settings(log_retention_ms=500) + TOPIC + WRITER + READER
    text += 'share_group = [{ name = "q", poison = 0, reject = 0, release = 0 }]\n'
    assert first_line(run(text, duration="3s")) == "valid: 1 of 1 seed"
    text += 'fault = [{ at = "500ms", kind = "kill", node = "q-0", restart_after = "2s" }]\n'
    assert "a group never processed" in first_line(run(text, duration="3s"))
    run(text + 'checks.forbid = ["lost-by-group"]', status=1, duration="3s")

    text += 'admin = [{ name = "a", actions = ["delete_topic"] }]\n'
    line = first_line(run(text + 'checks.tolerate = ["not-performed"]', duration="3s"))
    assert "never processed" in line and "completed no delete_topic" in line


def test_a_producer_with_a_rate_keeps_it_while_one_partition_has_no_leader(run):
    text = 'cluster.brokers = 3\ntopic = [{ name = "t", partitions = 3, replication = 1 }]\n'
    text += 'producer = [{ name = "w", rate = 300, batch = 1, in_flight = 10 }]\n'
    assert re.search(r"acknowledged +60\d records", run(text).stdout)
    text += 'fault = [{ at = "0s", kind = "pause", node = "leader of t-0", for = "2s" }]'
    acknowledged = int(re.search(r"acknowledged +(\d+) records", run(text).stdout)[1])
    assert 400 < acknowledged < 450
    assert " 43 records" in run(text, "--set=producer[0].sends=40").stdout
    assert "the partitions take turns" in run(text, "--set=producer[0].keys=2", status=2).stderr


def test_the_first_line_has_what_a_weak_producer_risks(run):
    weak = THREE.replace('"w"', '"w", acks = "1", idempotent = false')
    assert "acks=1" not in first_line(run(weak))
    pause = 'fault = [{ at = "1s", kind = "pause", node = "follower of t-0", for = "10ms" }]'
    assert "acks=1 allows one" in first_line(run(weak + pause))

    retries = TOPIC + 'producer = [{ name = "w", idempotent = false, every = "2ms" }]\n'
    retries += 'chaos.reset = { every = "50ms" }\n'
    assert re.match("valid: .* records were written twice", first_line(run(retries)))
    failed = first_line(run(retries + 'checks.forbid = ["duplicate"]', status=1))
    assert re.match(r"safety violated: \d+ records were written twice; duplicate in 1", failed)


def test_producers_that_share_an_id_are_counted_as_fenced(run):
    text = 'topic = [{ name = "t", partitions = 2 }, { name = "u" }]\n'
    text += 'producer = [{ name = "w", topics = ["t"] }]\n'
    text += 'pipeline = [{ name = "p", to = "u", count = 2, transactional_ids = 1 }]'
    assert re.search(r"fenced +\d+ calls", run(text).stdout)


def test_a_quorum_without_a_majority_of_disks_is_named(run):
    text = THREE + 'liveness.bound = "3s"\nfault = [\n'
    text += "".join(f'{{ at = "1s", kind = "wipe", node = "broker-{n}" }},' for n in (0, 1)) + "]"
    (seed,) = run(text, "--json", status=None).json["seeds"]
    assert any("2 of the 3 voters have lost their disks" in it["text"] for it in seed["findings"])


def test_a_wiped_sole_broker_is_blamed_only_for_what_it_lost(run):
    text = TOPIC + WRITER + 'group = [{ name = "g", protocols = ["consumer"] }]\n'
    text += 'liveness.bound = "3s"\nfault = [{ at = "1s", kind = "wipe" }]'
    seeds = run(text, "--seeds=4", "--json", status=1).json["seeds"]
    found = {it["anomaly"] for seed in seeds for it in seed["findings"]}
    assert found and not found & {"broker-epoch-reused", "unexpected-error"}


@pytest.mark.parametrize(
    ("base", "values", "seed"),
    [
        ("one-broker", ['group[1].metadata_max_age="1ns"'], 1),
        ("kafka-3", ['fault[0].kind="half_open"'], 1622781196),
        ("kafka-3", ["cluster.config.log.segment.bytes=256", "fault=[]"], 234732766),
        (
            "idle-kafka-4",
            [
                'topic[0].config.cleanup.policy="compact,delete"',
                "topic[0].config.retention.ms=30000",
            ],
            1,
        ),
        (
            "one-broker",
            [
                "cluster.config.offsets.topic.replication.factor=-1",
                "cluster.config.default.replication.factor=2",
            ],
            1,
        ),
        ("zookeeper", ['client[1].every="1s"', "client[1].count=50"], 48328780),
    ],
)
def test_what_a_sweep_once_found_is_no_false_alarm(base, values, seed):
    assert sweep.result_of(FAULTLINE, sweep.run_of(base, [values], seed))[1] == ""


def test_a_slow_network_is_no_false_alarm(run):
    text = 'like = "kafka-4"\nnetwork.latency = "400ms"\n' + THREE
    text += 'share_group = [{ name = "q", poison = 0, reject = 0 }]\n'
    assert first_line(run(text, duration="40s")).startswith("valid: 1 of 1 seed")


def test_a_topic_cannot_grow_after_the_workload(run):
    text = 'topic = [{ name = "t", partitions = 2, grows_at = "9s" }]\n' + WRITER
    assert "topic[0].grows_at" in run(text, status=2).stderr


def test_kafka_4_refuses_the_records_of_a_clock_that_is_two_hours_ahead(run):
    text = 'like = "kafka-4"\n' + TOPIC + WRITER
    said = run(text + 'fault = [{ at = "500ms", kind = "clock_step", node = "w-0", by = "2h" }]')
    assert "writes did not resume" in first_line(said)
    assert re.search(r"send errors .* \d+ INVALID_TIMESTAMP", said.stdout)


def test_a_saved_history_knows_which_topic_was_made_again(run, tmp_path):
    run(VALID["latency in a deleted topic"], "--history", "h.jsonl")
    faultline("check", tmp_path / "h.jsonl")


def test_a_group_is_not_blamed_for_records_that_the_log_lost(run):
    text = EXPIRING + settings(log_retention_ms=3000) + THREE.replace('"t"', '"t", replication = 1')
    text += 'group = [{ name = "g", every = "900ms", batch = 1000, reset = "earliest" }]\n'
    text += 'fault = [{ at = "1500ms", kind = "wipe", node = "leader of t-0" }]'
    result = run(text, "--json", status=1, duration="7s").json
    assert "group" not in result["headline"]
    assert [it["name"] for it in result["seeds"][0]["service"]["readers"]] == ["g"]


def test_a_group_that_resets_to_the_end_skips_records_of_an_added_partition(run):
    text = 'topic = [{ name = "t", partitions = 2, grows_at = "500ms" }]\n' + WRITER
    text += 'group = [{ name = "g", reset = "latest", metadata_max_age = "2s" }]'
    result = run(text, "--json", duration="3s").json
    assert "a group never processed" in result["headline"]
    assert result["seeds"][0]["service"]["write_outage_ns"] < 500e6


@pytest.mark.parametrize(
    "bound", ['"consumer_lag", at_most = 50', '"end_to_end_latency", at_most = "600ms"']
)
def test_each_reader_has_to_keep_a_bound(run, bound):
    text = f"{TOPIC}{WRITER}{READER}{GROUP}property = [{{ measure = {bound} }}]\n"
    run(text)
    dead = 'fault = [{ at = "500ms", kind = "kill", node = "g-0", restart_after = "forever" }]'
    said = run(text + dead, status=3).stdout
    assert said.startswith("bound exceeded") and " of g was above" in said


MOVE = (
    "cluster.brokers = 5\n"
    + TOPIC
    + WRITER
    + READER
    + """action = [{ name = "move", at = "1s", do = "reassign", partition = "t-0", replicas = [3, 4] }]
    fault = [{ at = "0s", when = "move", kind = "kill", node = "broker-3" }]
    """
)


@pytest.mark.parametrize("world", [(), pytest.param(("--real",), marks=pytest.mark.ci)])
def test_a_fault_follows_an_action(run, world):
    (seed,) = run(MOVE, "--json", *world).json["seeds"]
    assert (seed["action_reassign"], seed["ordered"]) == (1, {"kill": 1})


def test_a_move_to_a_dead_broker_is_not_passed_off_as_done(run):
    def with_restart(after):
        return first_line(run(MOVE.replace('"kill"', f'"kill", restart_after = "{after}"')))

    assert "reassign" not in with_restart("100ms")
    assert "action[0] (reassign) was not seen to complete" in with_restart("9s")


def test_a_member_that_its_group_refuses_is_named(run):
    group = 'group = [{ name = "g", count = 2, protocols = ["classic"] }]'
    said = run(settings(group_max_size=1) + TOPIC + WRITER + group)
    assert re.search(r"member g-\d got no partition", first_line(said))
    assert "GROUP_MAX_SIZE_REACHED" in said.stdout


def test_a_slow_reader_of_a_compacted_topic_is_told_of_the_deletions_that_it_missed(run):
    text = """producer = [{ name = "w", keys = 200, tombstones = "50%" }]
      consumer = [{ name = "r" }]
      cluster.config."log.cleaner.backoff.ms" = 100
      [[topic]]
      name = "t"
      config."cleanup.policy" = "compact"
      config."delete.retention.ms" = 100
      config."segment.ms" = 100
      config."min.cleanable.dirty.ratio" = "0.01"
      """
    assert "missed" not in first_line(run(text, duration="6s"))
    away = 'fault = [{ at = "1s", kind = "pause", node = "r-0", for = "4s" }]\n'
    said = first_line(run(away + text, "--seeds=1..5", duration="6s"))
    assert re.search(r"r-0 missed the deletion of \d+ keys", said)


def test_shrinking_keeps_only_the_action_that_a_failure_needs(run, tmp_path):
    text = f"""{TOPIC}{WRITER}checks.forbid = ["lost-by-group"]
      group = [{{ name = "g", every = "300ms", batch = 1 }}]
      action = [
        {{ at = "500ms", do = "alter_config", topic = "t", config = {{ "segment.ms" = 9000 }} }},
        {{ at = "1s", do = "delete_records", partition = "t-0" }},
      ]"""
    said = run(text, "--shrink", status=1).stdout
    shrunk = next(tmp_path.glob("s-*.toml")).read_text()
    assert "an operator deleted the records of t-0" in said
    assert "delete_records" in shrunk and "alter_config" not in shrunk


TRANSACTIONS = """cluster.brokers = 3
  topic = [{ name = "t", partitions = 2 }]
  producer = [{ name = "w", transactional = true, abort = "1/3" }]
  fault = [{ at = "1s", kind = "kill", node = "w-0" }]
  checks.forbid = ["uncommitted-read"]
"""


@pytest.mark.parametrize("world", [(), pytest.param(("--real",), marks=pytest.mark.ci)])
@pytest.mark.parametrize("reader", ["consumer", "group"])
def test_only_a_reader_of_uncommitted_records_gets_aborted_ones(run, reader, world):
    text = TRANSACTIONS + f'{reader} = [{{ name = "r", isolation = "read_committed" }}]'
    run(text, *world)
    (seed,) = run(text.replace("_committed", "_uncommitted"), "--json", *world, status=1).json[
        "seeds"
    ]
    assert [it["name"] for it in seed["anomalies"] if it["failure"]] == ["uncommitted-read"]


def test_a_report_has_a_headline_with_a_figure(run, tmp_path):
    run(
        TRANSACTIONS + 'consumer = [{ name = "r", isolation = "read_uncommitted" }]',
        "--out=out",
        status=1,
    )
    report = faultline("report", next(tmp_path.glob("out/*/report.html")), status=None).stdout
    assert "records of aborted transactions were read" in report


def test_a_replay_that_differs_does_not_show_the_stored_explanation(run, tmp_path):
    text = TRANSACTIONS + 'consumer = [{ name = "r", isolation = "read_uncommitted" }]'
    run(text, "--out=out", status=1)
    changes = "--set=consumer[0].isolation=read_committed", "--set=checks.produce_p99=1ns"
    said = faultline("run", next(tmp_path.glob("out/*/report.html")), *changes, status=3).stdout
    assert "Why slow-produce" in said and "aborted" not in said


def test_the_chain_of_a_command_has_a_fault_after_the_named_operation(run):
    text = TOPIC + WRITER + 'fault = [{ at = "1s", kind = "kill" }]\n'
    text += 'property = [{ name = "p", command = ["sh", "-c", "cat >/dev/null; echo op 1"] }]'
    assert "broker-0 was killed" in run(text, status=1).stdout


def test_check_needs_the_reads_of_a_saved_history(run, tmp_path):
    run(TOPIC + WRITER, "--history=all.jsonl")
    lines = (tmp_path / "all.jsonl").read_text().splitlines()
    sends = [re.sub(r'"index":\d+,', "", line) for line in lines if '"f":"poll"' not in line]
    (tmp_path / "sends.jsonl").write_text("\n".join(sends))
    faultline("check", tmp_path / "all.jsonl")
    faultline("check", tmp_path / "sends.jsonl", status=6)


def test_check_needs_no_read_of_a_deleted_topic(run, tmp_path):
    action = 'action = [{ at = "1s", do = "recreate_topic", topic = "t" }]'
    run(TOPIC + WRITER + action, "--history=all.jsonl")
    faultline("check", tmp_path / "all.jsonl")


def test_check_demands_the_order_of_appends_by_default():
    history = """{"format":"faultline-history","version":1,"partitions":["t-0"]}
      {"time":1,"process":1,"type":"invoke","f":"send","value":[["t-0",null,7]]}
      {"time":2,"process":1,"type":"ok","f":"send","value":[["t-0",1,7]]}
      {"time":3,"process":2,"type":"invoke","f":"send","value":[["t-0",null,8]]}
      {"time":4,"process":2,"type":"ok","f":"send","value":[["t-0",0,8]]}"""
    assert "not-linearizable" in faultline("check", "-", input=history, status=1).stdout


def test_a_share_group_may_get_a_record_before_the_commit_has_returned(run):
    """No client's operation lies between the request to commit and the delivery."""
    text = 'producer = [{ name = "w", transactional = true }]\nshare_group = [{ name = "s" }]\n'
    text += 'fault = [{ at = "500ms", kind = "hold_response", node = "w-0", request = "EndTxn" }]'
    run(TOPIC + text, "--seeds=1..4")


@pytest.mark.parametrize("rule", [{"migration_policy": '"disabled"'}, {"max_size": 1}])
def test_the_settings_may_keep_a_member_of_the_other_protocol_out(run, rule):
    text = settings(**{f"group_consumer_{key}": value for key, value in rule.items()})
    text += 'group = [{ name = "g", count = 3, protocols = ["classic", "consumer"] }]'
    assert "got no partition" in run(TOPIC + WRITER + text, "--seeds=1..8", "--json").stdout


def test_buggify_reloads_no_coordinator_after_the_faults_have_ended(run):
    text = "buggify = true\n" + settings(offsets_retention_check_interval_ms=1)
    text += 'topic = [{ name = "t" }, { name = "out" }]\npipeline = [{ name = "p", to = "out" }]\n'
    run(text + WRITER + 'checks.tolerate = ["vacuous", "not-performed"]', "--seeds=1..8")


def test_the_extents_are_spared_where_a_replica_that_commits_alone_can_fail_to_sync(run, tmp_path):
    damage = '{ kind = "latent_sector_error", at = "0s", node = "broker-0", for = "2s" }'
    fails = '{{ at = "1500ms", kind = "sync_error", node = "{}" }}'.format

    def hits_extents(node):
        text = 'disk.spare_last_copy = true\nchecks.tolerate = ["not-performed"]\n' + THREE
        text += 'checks.produce_p99 = "1ns"\n'  # Only a run that fails writes its events.
        out = tmp_path / node
        run(f"{text}fault = [{damage}, {fails(node)}]", "--out", out, status=3)
        return "bad sector in durable-extents" in next(out.glob("*/events.txt")).read_text()

    assert hits_extents("broker-1")
    assert not hits_extents("broker-0")


def test_a_repair_may_drop_an_unreadable_end_of_a_log():
    faultline("run", "kafka-8400", "--seed=4", "--set=bug=[]", "--set=expect={}")


def test_a_script_that_ends_early_leaves_no_throttle(run):
    tester = """[[admin]]
      name = "tester"
      every = ["1ms", "5ms"]
      actions = ["play_script"]
      scripts = ["topics"]
      [chaos]
      kill = { every = "400ms", node = "tester-0", restart_after = "0s" }
    """
    run(THREE + 'checks.tolerate = ["vacuous"]\n' + tester, "--seeds=4", duration="8s")


@pytest.mark.ci
def test_records_that_were_deleted_before_their_topic_are_not_lost(run):
    text = """
    producer = [{ name = "w", every = "10ms" }]
    fault = [{ at = "500ms", kind = "pause", node = "r-0", for = "1s" }]
    action = [{ at = "1200ms", do = "delete_records", partition = "t-0" },
              { at = "2500ms", do = "recreate_topic", topic = "t" }]"""
    run(TOPIC + READER + text, duration="3s")


@pytest.mark.ci
def test_kafka_waits_for_the_last_leader_although_a_new_minimum_clears_the_elr(run):
    text = """like = "kafka-4"
    cluster = { brokers = 3, dedicated_controllers = true }
    topic = [{ name = "t", replication = 2, config = { "min.insync.replicas" = 1 } }]
    producer = [{ name = "w", every = "50ms", request_timeout = "1s", delivery_timeout = "3s" }]
    fault = [{ at = "500ms", kind = "stop", node = "follower of t-0", restart_after = "4s" },
             { at = "2500ms", kind = "pause", node = "leader of t-0", for = "4s" }]
    action = [{ at = "4s", do = "alter_config", topic = "t", config."min.insync.replicas" = 2 }]"""
    quick = "broker.heartbeat.interval.ms=150", "broker.session.timeout.ms=800"
    run(text, "--seeds=4", *(f"--set=cluster.config.{one}" for one in quick), duration="7s")


def test_a_coordinator_repairs_its_empty_batches_from_a_replica_that_cannot_lead(run):
    """The coordinator writes an empty batch for an OffsetFetch with require_stable. Here broker-0
    commits alone after the damage, so it has to repair its log, and cannot copy a leader's."""
    text = settings(offsets_topic_num_partitions=1, min_insync_replicas=1) + TOPIC + WRITER
    text += """cluster.brokers = 2
    cluster.dedicated_controllers = true
    group = [{ name = "g", count = 2, stay = ["200ms", "500ms"] }]
    fault = [
      { at = "1500ms", kind = "bit_rot", node = "broker-0", path = "offsets-0/00", count = 200 },
      { at = "2s", kind = "kill", node = "broker-1", restart_after = "3s" },
      { at = "4500ms", kind = "kill", node = "broker-0", restart_after = "1s" },
    ]"""
    assert first_line(run(text, "--seeds=4", duration="6s")).startswith("valid: 4 of 4 seeds")


STALLING_GROUP = """bug = ["kafka-9801"]
cluster.brokers = 3
topic = [{ name = "t", partitions = 4 }]
producer = [{ name = "w", every = "5ms" }]
group = [{ name = "g", count = 2, protocols = ["classic"], static = true }]
liveness = { core = "majority", bound = "3s" }
[[fault]]
at = "0s"
kind = "pause"
when = "member_joins"
delay = "20ms"
node = "g-0"
for = "900ms"
[[fault]]
at = "0s"
kind = "kill"
when = "member_syncs"
node = "actor"
restart_after = "20ms"
"""
READER_AT_THE_END = """[[consumer]]
name = "r"
start = "latest"
[[fault]]
at = "1s"
kind = "kill"
node = "r-0"
restart_after = "forever"
"""


@pytest.mark.parametrize("reader", ["", READER_AT_THE_END], ids=["alone", "latest"])
def test_a_stall_after_the_read_of_the_majority_is_no_lost_record(run, reader):
    """The known bug leaves partitions without an owner, so the last final reads never begin."""
    result = run(STALLING_GROUP + reader, "--seeds=12", status=3, duration="1500ms")
    assert "no-progress" in first_line(result)


@pytest.mark.parametrize("acks", ["all", "0"])
def test_a_stall_hides_no_loss_that_the_read_of_the_majority_has_shown(run, acks):
    """The reader begins at the end, so only that read shows what the unclean election has lost."""
    text = settings(min_insync_replicas=1, unclean_leader_election_enable="true")
    text += "cluster.dedicated_controllers = true\n"
    text += STALLING_GROUP.replace('"5ms"', f'"20ms", acks = "{acks}"')
    text += """[[consumer]]
    name = "r"
    start = "latest"
    [[fault]]
    at = "100ms"
    kind = "partition"
    node = "leader of t-0"
    peer = "brokers"
    for = "3s"
    [[fault]]
    at = "2900ms"
    kind = "power_loss"
    node = "leader of t-0"
    restart_after = "2s"
    """
    seeds = run(text, "--seeds=12", "--json", status=ANY_STATUS, duration="4s").json["seeds"]
    stalls = [one for one in seeds if "no-progress" in str(one["anomalies"])]
    assert sum(one["impact"][f"acks_{acks}"]["lost"] > 0 for one in stalls) > len(stalls) / 2


def test_a_log_that_a_slow_disk_is_creating_is_no_leftover():
    changes = 'like="kafka-4"', 'duration="6s"', 'disk.sync_latency="1s"', 'retarget_from="0s"'
    options = (f"--set={one}" for one in changes)
    result = faultline("run", sweep_cases.KAFKA, "--seed=1399432200", *options, status=None)
    assert "tested nothing" in first_line(result) and "never-happened" not in result.stdout


@pytest.mark.ci
def test_a_short_sweep_finds_no_false_alarm():
    """Each named value of a setting, and some combinations of all values but the largest sizes."""
    values = {base: sweep.values_of(FAULTLINE, base) for base in sweep.BASES}
    for own in values.values():
        own.limits.clear()
    named = [it for it in values["faultline"].keys if ".config." in it[0] and it[0].endswith('"')]
    cases = [*sweep.runs_alone({"one-broker": named}), *sweep.runs_combined(values, 60, seed=1)]
    totals, _ = sweep.sweep(FAULTLINE, cases, jobs=2)
    assert totals["WRONG"] == 0 and totals["valid"] > len(cases) / 2


def test_the_compaction_of_a_topic_that_a_client_has_made_is_no_change_of_a_batch(run):
    text = settings(log_cleaner_backoff_ms=200, log_retention_check_interval_ms=200) + (
        """cluster.brokers = 2
        admin = [{ name = "tester", every = ["1ms", "200ms"], actions = ["test_cleanup"] }]
        checks.tolerate = ["vacuous"]
        fault = [
          { at = "3s", kind = "power_loss", node = "broker-0", restart_after = "0s" },
          { at = "3700ms", kind = "power_loss", node = "broker-0", restart_after = "0s" },
        ]"""
    )
    assert first_line(run(text, "--seeds=100", duration="3701ms")).startswith("valid")


def test_a_fault_between_two_steps_of_a_login_is_no_wrong_response(run):
    text = """cluster = { brokers = 2, secure = true }
        network.latency = "10ms"
        checks.tolerate = ["vacuous"]
        fault = [{ at = "1s", kind = "kill", node = "broker-1", restart_after = "16ms" }]
        [[admin]]
        name = "visitor"
        count = 4
        every = "1ms"
        actions = ["play_script"]
        scripts = ["tokens"]
        """
    assert first_line(run(text, "--seeds=5", duration="3s")).startswith("valid")
